// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.control.Diagnosis;
import warren.control.SettingsReport;
import warren.control.SettingsReport.LineProblem;
import warren.control.SettingsReport.Source;
import warren.control.SettingsReport.Value;

final class ConfigCheckTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        prot = 51830 | 1 | invalid | replace `prot` with `port`
        colour = red | 1 | invalid | has an unknown key
        [agent] | 1 | invalid | is not a setting
        port = x~device-port = 51820 | 1 | invalid | `port = x`: expected a number
        metrics = :9586~join-port = 9586 | 2 | invalid | both use TCP 9586
        transport = websocket~websocket = 443 | 1 | invalid | conflicts with line 2
        secret-rotation = 3M | 1 | ambiguous | `secret-rotation = 90d`
        key-rotation = 6M | 1 | ambiguous | `key-rotation = 6m`
        key-rotation = 12M | 1 | ambiguous | 360d`; for minutes
        secret-rotation = 720M | 1 | ambiguous | 720m`; for months
        discovery = front, off | 1 | ambiguous | `off` as the name of a network
        serve = 9100~serve = 5432 | 2 | ambiguous | `serve = 9100, 5432`
        discovery = a~discovery = b~discovery = | 3 | ambiguous | overrides lines 1, 2
        join-port = 7~JOIN_PORT = 51821 | 2 | ambiguous | only `join-port = 51821`
        trust = 10.0.0.0/24~trust = | 2 | ambiguous | trusts 10.0.0.0/24
        gossip-port = 7946 | 1 | ambiguous | obsolete
        proxy = yes | 1 | ambiguous | name of a host
        interface = auto | 1 | ambiguous | name of an interface
        websocket-url = a.example | 1 | ambiguous | needs `websocket`
        websocket-key = /k | 1 | ambiguous | needs `websocket-certificate`
        """)
    void namesTheLine(String text, int line, String kind, String expected) throws IOException {
        Path file = write(text);
        ConfigCheck check = ConfigCheck.read(file, true);
        assertEquals(
                List.of(line), check.report().problems().stream().map(LineProblem::line).toList());
        Diagnosis problem = check.report().diagnoses().getFirst();
        assertEquals("setting-" + kind, problem.code());
        assertTrue(problem.line().contains(expected));
        assertEquals(kind.equals("ambiguous"), check.canStart());
        if (check.canStart()) {
            new PortTable(AgentConfig.load(file)).requireNoCollision(file);
        }
    }

    @Test
    void acceptsRepeatsThatLoseNothing() throws IOException {
        String text = "trust = 10.0.0.0/24~trust = 10.0.1.0/24~relay = on~relay = 1000~proxy = no";
        assertEquals(List.of(), check(text).problems());
    }

    @Test
    void listsEveryErrorWhileStatusListsTheFirst() throws IOException {
        Path file = write("x~".repeat(50));
        assertEquals(50, ConfigCheck.read(file, true).report().problems().size());
        assertEquals(
                5, new RunningSettings(AgentConfig.standard(), file, "kernel").findings().size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "proxy = http://hunter2:hunter2@h:1",
                "proxy = u:hunter2@h~proxy = hunter2@i",
                "proxy = hunter2@h:0",
                "porxy = hunter2@h",
                "proxy = http://u:~hunter2@h:1",
                "proxy = http://u:~hunter2=@h:1",
                "trust = 10.0.0.0/24proxy=u:hunter2@h",
                "port = 1proxy = hunter2@h"
            })
    void showsNoCredentials(String text) throws IOException {
        assertFalse(check(text).jsonText().contains("hunter2"), text);
    }

    @Test
    void shownValuesCanBeWrittenBack() throws IOException {
        String text = "relay = off~key-rotation = 90061s~metrics = [::1]:80~serve = 22,443~proxy =";
        String shown =
                check(text).settings().stream()
                        .filter(it -> !it.value().equals("(not set)"))
                        .map(it -> it.name() + " = " + it.value())
                        .collect(Collectors.joining("~"));
        assertEquals(AgentConfig.load(write(text)), AgentConfig.load(write(shown)));
    }

    @Test
    void onlyRealChangesArePending() throws IOException {
        Path file = write("serve = 1, 2~relay = 5~proxy = u:old@h~device-port = 51820");
        var running =
                new RunningSettings(
                        AgentConfig.load(file).with(Settings.PORT, 7000), file, "kernel");
        running.protectPassword();
        assertEquals(List.of(), running.findings());
        write("# new~serve = 2, 1~tunnel = auto~port = 8000~proxy = u:new@h~device-port = 51820");
        assertEquals(List.of("relay", "proxy"), running.report().pending());
        assertTrue(
                running.report()
                        .settings()
                        .containsAll(
                                List.of(
                                        new Value("port", "7000", Source.OPTION, null),
                                        new Value("relay", "5", Source.FILE, "1000"),
                                        new Value("tunnel", "auto", Source.DEFAULT, null))));
        write("relay = 6~prot = 1");
        assertEquals(List.of(), running.report().pending());
        Files.delete(file);
        assertEquals(List.of("device-port", "relay", "proxy", "serve"), running.report().pending());
    }

    @ParameterizedTest
    @CsvSource({"auto, userspace, false", "auto, kernel, true", "userspace, userspace, true"})
    void aRestartOntoMissingKernelWireguardIsNotAdvised(String before, String kind, boolean advised)
            throws IOException {
        Path file = write("tunnel = " + before);
        var running = new RunningSettings(AgentConfig.load(file), file, kind);
        write("tunnel = kernel");

        assertEquals(advised ? List.of("tunnel") : List.of(), running.report().pending());
        assertEquals(advised, running.findings().isEmpty());
    }

    private SettingsReport check(String text) throws IOException {
        return ConfigCheck.read(write(text), true).report();
    }

    /// @param text has `~` between its lines
    @ParameterizedTest
    @CsvSource({
        "UTF-16LE, port = 7~relay = off",
        "UTF-16BE, # ports~port = 7",
        "windows-1252, relay = “off”",
        "windows-1252, “relay” = off"
    })
    void anUnmarkedEncodingIsNamedOnce(String charset, String text) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("agent.conf"),
                        text.replace('~', '\n'),
                        Charset.forName(charset));
        List<Diagnosis> found = ConfigCheck.read(file, true).report().diagnoses();
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().line().matches(".*save the file again.*"), found::toString);
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("agent.conf"), text.replace('~', '\n'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    serve = 9100~serve = | keep only the `serve` line that you want
    discovery = a~discovery = off | keep only the `discovery` line that you want
    serve = 1~serve =~serve = 2 | keep only the `serve` line that you want
    serve = 1~serve =~serve = 2~serve = 3 | replace these lines with `serve = 2, 3`
                    serve = 1~serve = 2, 2 | replace these lines with `serve = 1, 2`
    """)
    void noFixRestoresWhatALaterLineTurnedOff(String text, String fix) throws IOException {
        assertEquals(fix, check(text).diagnoses().getFirst().remedies().getFirst().text());
    }
}
