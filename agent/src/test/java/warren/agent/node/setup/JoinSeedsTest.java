// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.membership.join.JoinAddress;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;
import warren.net.WebSocketUrl;
import warren.websocket.ProxySettings;

class JoinSeedsTest {
    private static final List<HostPort> LISTED = List.of(new HostPort("10.0.0.1", 51821));
    private static final WebSocketUrl URL = WebSocketUrl.parse("wss://10.0.0.1#" + "ab".repeat(32));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    | [10.0.0.1:51821, wss://10.0.0.1]
                    a.example | [a.example:51821, 10.0.0.1:51821, wss://a.example, wss://10.0.0.1]
                    a_b | [a_b:51821, 10.0.0.1:51821, wss://10.0.0.1]
                    wss://a.example/w | [wss://a.example/w, 10.0.0.1:51821, wss://10.0.0.1]
                    wss://10.0.0.1 | [wss://10.0.0.1, 10.0.0.1:51821]
                    """)
    void viaComesFirstAndEveryUrlHasTheInvitationsFingerprint(String via, String expected)
            throws RefusedException {
        List<JoinAddress> addresses =
                JoinSeeds.of(via, LISTED, URL, ProxySettings.NONE).addresses();
        assertEquals(expected, addresses.toString());
        for (JoinAddress each : addresses) {
            if (each instanceof JoinAddress.WebSocket entry) {
                assertEquals(URL.fingerprint(), entry.url().fingerprint());
            }
        }
    }
}
