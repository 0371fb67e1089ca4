// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.WebSocketUrl;
import warren.websocket.DialException.Kind;

final class ProxyTest {
    private static final WebSocketUrl URL = WebSocketUrl.parse("wss://a.example");

    @ParameterizedTest
    @CsvSource({
        "p:3128, p:3128,",
        "http://p/, p:80,",
        "http://u:a%40b+c@[::1]:8, [::1]:8, u:a@b+c",
        "u:100%@x@p:8, p:8, u:100%@x",
        "http://u@p:8, p:8, u:"
    })
    void parses(String text, String address, String credentials) {
        assertEquals(address, HttpProxy.parse(text).toString());
        assertEquals(credentials, HttpProxy.parse(text).credentials());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "socks5://p:1", "https://u:p@p:1", "p:0", "p:65536", "p:1/path"})
    void rejects(String text) {
        assertThrows(IllegalArgumentException.class, () -> HttpProxy.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    * | wss://a.example | true
                    x, .Example | wss://a.example | true
                    *.example | wss://a.example | true
                    a.example:443 | wss://a.example | true
                    a.example:80 | wss://a.example | false
                    ample | wss://a.example | false
                    '' | wss://a.example | false
                    10.0.0.0/8 | wss://10.1.2.3 | true
                    10.1.2.3 | wss://10.1.2.3 | true
                    2.3 | wss://10.1.2.3 | false
                    [fd00::1] | wss://[fd00::1] | true
                    """)
    void noProxySelectsADirectConnection(String noProxy, String url, boolean direct)
            throws IOException {
        ProxySettings settings =
                ProxySettings.of(null, Map.of("https_proxy", "p:1", "NO_PROXY", noProxy));
        assertEquals(direct, settings.select(WebSocketUrl.parse(url)) == null);
    }

    @Test
    void theSettingOverridesTheEnvironment() throws IOException {
        Map<String, String> environment = Map.of("HTTPS_PROXY", "p:1", "NO_PROXY", "*");
        assertEquals("q:2", ProxySettings.of("q:2", environment).select(URL).toString());
        assertNull(ProxySettings.of("", Map.of("HTTPS_PROXY", "p:1")).select(URL));
    }

    @Test
    void connectsWithBasicAuthenticationAndLeavesTheTunnelsBytes() throws IOException {
        var in =
                new ByteArrayInputStream(
                        "HTTP/1.0 200 OK\r\nVia: x\r\n\r\nTLS".getBytes(ISO_8859_1));
        var out = new ByteArrayOutputStream();
        HttpProxy.parse("u:p@h:1").connect(in, out, URL);
        assertEquals(
                "CONNECT a.example:443 HTTP/1.1\r\nHost: a.example:443\r\nProxy-Authorization: Basic dTpw\r\n\r\n",
                out.toString(ISO_8859_1));
        assertEquals(3, in.available());
    }

    @ParameterizedTest
    @CsvSource({"403, refused the connection", "407, rejected the user name", "503, cannot reach"})
    void namesARefusal(int status, String words) {
        var in =
                new ByteArrayInputStream(
                        ("HTTP/1.1 " + status + " x\r\n\r\n").getBytes(ISO_8859_1));
        IOException e =
                assertThrows(
                        IOException.class,
                        () ->
                                HttpProxy.parse("u:p@h:1")
                                        .connect(in, OutputStream.nullOutputStream(), URL));
        assertTrue(e.getMessage().contains(words), e.getMessage());
    }

    private static InputStream response(int status, String header) {
        return new ByteArrayInputStream(
                ("HTTP/1.1 " + status + " x\r\n" + header + "\r\n\r\n").getBytes(ISO_8859_1));
    }

    @ParameterizedTest
    @CsvSource({"NTLM, PROXY_SCHEME", "'Negotiate, BASIC realm=x', PROXY_CREDENTIALS"})
    void blamesThePasswordOnlyIfBasicIsOffered(String offered, Kind kind) {
        InputStream in = response(407, "Proxy-Authenticate: " + offered);
        HttpProxy proxy = HttpProxy.parse("u:p@h:1");
        var out = OutputStream.nullOutputStream();
        assertEquals(
                kind, assertThrows(DialException.class, () -> proxy.connect(in, out, URL)).kind());
    }

    @ParameterizedTest
    @CsvSource({
        "200, NO_UPGRADE",
        "301, REDIRECT",
        "403, FORBIDDEN",
        "404, NOT_FOUND",
        "426, NO_UPGRADE",
        "502, BAD_GATEWAY"
    })
    void classifiesAReverseProxysResponse(int status, Kind kind) {
        InputStream in = response(status, "Server: x");
        var out = OutputStream.nullOutputStream();
        assertEquals(
                kind,
                assertThrows(DialException.class, () -> WebSocketConnection.connect(in, out, URL))
                        .kind());
    }
}
