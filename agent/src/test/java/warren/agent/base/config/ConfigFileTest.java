// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigFileTest {
    /// A key, its clean value, and other spellings of the value.
    private static final String[][] SETTINGS = {
        {"interface", "Wg7"},
        {"port", "51900", "５１９００"},
        {"join-port", "51901"},
        {"tunnel", "userspace", "UserSpace"},
        {"relay", "off", "false", "No", "disabled"},
        {"allow-overlap", "on", "TRUE", "yes"},
        {"dns-ipv6", "on", "TRUE", "yes"},
        {"serve", "80,443", "[80, 443]", "80; 443,", "80 443", "[80  443]", "80\t443"},
        {"key-rotation", "12h", "12 H"},
        {"secret-rotation", "off", "no"}
    };

    @TempDir Path directory;
    private final Random random = new Random(Long.getLong("warren.seed", 1));

    @Test
    void acceptsAlternativeSpellings() throws IOException {
        for (int round = 0; round < 300; round++) {
            StringBuilder clean = new StringBuilder();
            StringBuilder saved = new StringBuilder("# Büro\n");
            for (String[] setting : SETTINGS) {
                String key = setting[0];
                String value = setting[random.nextInt(1, setting.length)];
                clean.append(key + " = " + setting[1] + "\n");
                saved.append(
                                space()
                                        + pick(
                                                key,
                                                key.toUpperCase(Locale.ROOT),
                                                key.replace('-', '_'),
                                                key.replace('-', '–')))
                        .append(space() + "=" + space())
                        .append(pick("V", "\"V\"", "'V'", "“V”", "„V“").replace("V", value))
                        .append(space() + pick("", " # a = b", "\u00A0# note", "\n; note"))
                        .append(pick("\n", "\r\n", "\r"));
            }
            Charset charset = Charset.forName(pick("UTF-8", "UTF-16LE", "UTF-16BE"));
            String mark = charset.equals(StandardCharsets.UTF_8) ? pick("", "\uFEFF") : "\uFEFF";
            assertEquals(load(clean.toString()), load(mark + saved, charset), saved::toString);
        }
    }

    @Test
    void readsOtherEncodings() throws IOException {
        for (String name : List.of("X-UTF-32LE-BOM", "X-UTF-32BE-BOM")) {
            assertEquals(
                    7, load("# Büro… x\nport =\u00A0“7” # é", Charset.forName(name)).tunnelPort());
        }
        assertEquals(
                7, load("# Büro… x\nport = 7 # é", Charset.forName("windows-1252")).tunnelPort());
    }

    @Test
    void namesTheEncodingAsTheCauseIfNothingMarksIt() {
        for (String name : List.of("windows-1252", "UTF-16LE", "UTF-16BE")) {
            for (String text : List.of("port =\u00A07", "docker-socket = /run/büro.sock")) {
                var refused =
                        assertThrows(IOException.class, () -> load(text, Charset.forName(name)));
                assertTrue(refused.getMessage().contains("not saved as UTF-8"), refused::toString);
            }
        }
    }

    @Test
    void trustTakesAList() throws IOException {
        for (String list : List.of("A, B", "\"A,B\"", "'A', 'B'", "[\"A\", \"B\"]")) {
            assertEquals(
                    load("trust = 10.0.0.0/24\ntrust = 10.0.1.0/24"),
                    load(
                            "trust = "
                                    + list.replace("A", "10.0.0.0/24")
                                            .replace("B", "10.0.1.0/24")));
        }
    }

    @Test
    void pathsAreLiteral() throws IOException {
        String path = "/run/A\tb,#1;=.sock";
        for (String value : List.of(path, "unix://" + path, "\"" + path + "\"")) {
            assertEquals(
                    Path.of(path),
                    load("docker-socket = " + value).get(Settings.DOCKER_SOCKET).orElse(null));
        }
    }

    @Test
    void suggestsTheSettingForTransposedLetters() {
        for (String name : Settings.names()) {
            for (int i = 1; i < name.length(); i++) {
                String typo =
                        name.substring(0, i - 1)
                                + name.charAt(i)
                                + name.charAt(i - 1)
                                + name.substring(i + 1);
                if (!typo.equals(name)) {
                    assertRefused(
                            "\n" + typo + "=1",
                            "line 2: "
                                    + typo
                                    + "=1 (unknown setting; the closest is "
                                    + name
                                    + ")");
                }
            }
        }
    }

    @Test
    void spacesSeparateTheItemsOfAList() throws IOException {
        AgentConfig config =
                AgentConfig.parse(
                        "f",
                        List.of(
                                "serve = 22 80, \"443\" \"9100\"",
                                "trust = 10.0.0.0/24 10.0.1.0/24"));
        assertEquals(List.of(22, 80, 443, 9100), config.get(Settings.SERVE));
        assertEquals("[10.0.0.0/24, 10.0.1.0/24]", config.get(Settings.TRUST).toString());
        assertRefused("serve = 22 443", "(expected ports; write either 22443 or 22, 443)");
        assertRefused("serve = 80 - 90", "(expected ports");
        assertRefused("serve = 80,,443", "(expected ports");
        assertRefused("trust = 10.0.0.0 255.255.255.0", "is one address, not a subnet");
    }

    @Test
    void everySettingSaysWhatItExpects() {
        Settings.names().stream()
                .filter(name -> !name.matches("proxy|trust|serve|serve-nodes|discovery"))
                .forEach(name -> assertRefused(name + " =", "(expected "));
        assertRefused("trust = ,", "(expected subnets");
        assertRefused("discovery = on", "(expected off or a list");
        assertRefused("port = 5183O", "(expected a number from 1 to 65535)");
        assertRefused("serve = 9 100", "(expected ports");
        assertRefused("serve-nodes = ssh", "(expected ports");
        assertRefused("warren1." + "A".repeat(60), "line 1: (token) (expected key = value)");
    }

    @Test
    void limitsTheFileAndTheMessage() throws IOException {
        assertEquals(AgentConfig.standard(), load("#".repeat(ParsedFile.LIMIT)));
        assertRefused("#".repeat(ParsedFile.LIMIT + 1), "larger than the limit of 1 MiB");
        assertRefused("port = 1\n".repeat(1001), "more than 1000 settings");
        assertRefused("key-rotation = " + "9".repeat(5000) + "d", "longer than 4096 characters");
        assertRefused("x\n".repeat(1000), "line 10: x (expected key = value), and more");
    }

    private void assertRefused(String text, String expected) {
        String message = assertThrows(IOException.class, () -> load(text)).toString();
        assertTrue(message.contains("agent.conf: ") && message.contains(expected), message);
    }

    private AgentConfig load(String text) throws IOException {
        return load(text, StandardCharsets.UTF_8);
    }

    private AgentConfig load(String text, Charset charset) throws IOException {
        return AgentConfig.load(
                Files.write(directory.resolve("agent.conf"), text.getBytes(charset)));
    }

    private String space() {
        return pick("", " ", "\t", "\u00A0", "\u200B", "\u202F", "\u3000");
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void forcesWebSocketExceptOnAnEntryPoint() throws IOException {
        assertEquals(AgentConfig.standard(), parse("transport = auto"));
        assertEquals(
                Settings.Transport.WEBSOCKET,
                parse("transport = WebSocket").get(Settings.TRANSPORT));
        assertRefused("transport = websocket\nwebsocket = 443", "an entry point needs UDP");
    }

    private static AgentConfig parse(String... lines) throws IOException {
        return AgentConfig.parse("f", List.of(lines));
    }

    @Test
    void acceptsCommonSpellingsOfProxyAndListener() throws IOException {
        assertEquals("", parse("proxy = None").get(Settings.PROXY).orElseThrow());
        assertEquals("", parse("proxy =").get(Settings.PROXY).orElseThrow());
        assertEquals(parse("websocket = 443"), parse("websocket = :443"));
        assertEquals(parse("websocket = 443"), parse("websocket = 443/tcp"));
        assertEquals(parse("websocket = 127.0.0.1:80"), parse("websocket = localhost:80"));
    }

    @Test
    void aWebSocketUrlNeedsNoScheme() throws IOException {
        for (String url : List.of("example.com", "example.com/Path", "gw:8443", "[2001:db8::1]")) {
            assertEquals(parse("websocket-url = wss://" + url), parse("websocket-url = " + url));
        }
        for (String url :
                List.of(
                        "off",
                        "443",
                        "/a.b",
                        "ws://a.example",
                        "wss:/a.example",
                        "wss//a.example")) {
            assertRefused("websocket-url = " + url, "expected wss://");
        }
    }

    @Test
    void aCapitalMNeverRotatesWithinMinutes() throws IOException {
        assertEquals(parse("secret-rotation = 90d"), parse("secret-rotation = 3M"));
        assertEquals(parse("key-rotation = 180d"), parse("key-rotation = '6 M'"));
        assertEquals(parse("key-rotation = 365d"), parse("key-rotation = 5256000M"));
        assertEquals(parse("key-rotation = 90m"), parse("key-rotation = 1H30M"));
        assertEquals(parse("key-rotation = 210s"), parse("key-rotation = 3M30S"));
    }

    @Test
    void aRepeatedListOpensNothingMore() throws IOException {
        assertEquals(load("serve = 5432"), load("serve = 9100\nserve = 5432"));
        assertEquals(load("discovery = back"), load("discovery = front\ndiscovery = back"));
    }

    @Test
    void acceptsWhatTemplatesWrite() throws IOException {
        assertEquals(AgentConfig.standard(), load("tunnel = auto"));
        for (String empty : List.of("", "[]", "[ ]", "\"\"", "none", "off")) {
            assertEquals(
                    AgentConfig.standard(),
                    load("serve = X\ntrust = X\ndiscovery = X".replace("X", empty)));
        }
        assertEquals(parse("metrics = 0.0.0.0:9586"), parse("metrics = :9586"));
        assertEquals(parse("metrics = 127.0.0.1:9586"), parse("metrics = LocalHost:9586"));
        assertRefused("metrics = 9586", "expected an IP address and port");
    }
}
