// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.reconcile.Flow.TCP;
import static warren.agent.reconcile.Flow.UDP;
import static warren.agent.reconcile.WiredNode.permit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.reconcile.Flow.End;
import warren.lab.Await;

/// Which traffic of a container with an access rule takes the fast path, and what happens to that
/// traffic when it returns to the ruleset.
@Tag("root")
class FastPathAccessTest {
    private static final String SERVER = "10.100.4.2";
    private static final String NEIGHBOUR = "10.100.4.3";
    private static final String CLIENT = "10.100.8.2";

    @TempDir Path directory;
    @AutoClose private WiredNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new WiredNode(FastPathMode.AUTO, directory);
        node.sh(Flow.IGNORE_CHECKSUMS);
    }

    private static Flow flow(String from, String to, int port, int protocol) {
        return new Flow(new End(from, 40_000), new End(to, port), protocol, true);
    }

    /// Exchanges ten packets in each direction, which is more than a TCP window, and returns how
    /// many have taken the normal path.
    private long exchange(Flow flow) {
        try {
            long before = node.forwarded();
            for (int i = 0; i < 10; i++) {
                assertTrue(flow.send(node, flow.opener), flow.toString());
                assertTrue(flow.send(node, flow.responder), flow.toString());
            }
            return node.forwarded() - before - 20; // without those that Flow adds
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertWorks(Flow flow, boolean fast) throws IOException {
        if (fast && flow.protocol == UDP) { // it starts on the normal path, for three seconds
            Await.until(flow + " takes the fast path", () -> exchange(flow) == 0);
            assertTrue(node.tracksUdpStream());
        } else {
            assertEquals(fast ? 0 : 20, exchange(flow), flow.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "10.100.8.2, 6, '', true",
        "10.100.8.2, 6, :80, true",
        "10.100.10.2, 6, :70-90/tcp, true",
        "10.100.4.3, 6, /tcp, true",
        "10.100.8.2, 17, :80, true",
        "10.100.10.2, 17, :80/udp, false",
        "10.100.10.2, 6, :80, false"
    })
    void admittedTrafficTakesTheFastPath(String client, int protocol, String ports, boolean named)
            throws IOException {
        node.protect(SERVER, permit(ports, named ? client : "*"));
        Flow flow = flow(client, SERVER, 80, protocol);

        assertTrue(flow.open(node));
        assertWorks(flow, true);
    }

    @Test
    void aNewClientNeedsNoFullPass() throws IOException {
        node.protect(SERVER, permit(":80"));
        node.admit(SERVER, permit(":80", CLIENT));
        Flow flow = flow(CLIENT, SERVER, 80, TCP);

        assertFalse(node.fastPath.isOutdated());
        assertTrue(flow.open(node));
        assertWorks(flow, true);
    }

    @ParameterizedTest
    @CsvSource({"6, ''", "6, :80", "17, ''", "17, :80"})
    void theServerCannotKeepARevokedClientConnected(int protocol, String ports) throws IOException {
        node.protect(SERVER, permit(ports, CLIENT));
        Flow flow = flow(CLIENT, SERVER, 80, protocol);
        assertTrue(flow.open(node));
        assertWorks(flow, true);

        node.admit(SERVER, permit(ports));

        assertTrue(flow.send(node, flow.responder));
        assertFalse(flow.send(node, flow.opener));
    }

    @Test
    void aPermitEndsWithTheRulesetEvenIfThePassThenFails() throws IOException {
        node.protect(SERVER, permit(":80", CLIENT));
        Flow flow = flow(CLIENT, SERVER, 80, TCP);
        assertTrue(flow.open(node));

        node.loadRule(SERVER, permit(":80"));

        assertFalse(flow.send(node, flow.opener));
    }

    @Test
    void aPermitThatEndsWhileTheFastPathIsOffDoesNotReturnWithIt() throws IOException {
        node.protect(SERVER, permit(":80", CLIENT));
        node.sh(
                "nft 'table inet own { chain c { type filter hook forward priority 0; counter; }; }'");
        node.pass();
        node.admit(SERVER, permit(":80", NEIGHBOUR));
        node.sh("nft delete table inet own");
        node.pass();

        Flow revoked = flow(CLIENT, SERVER, 80, TCP);
        assertFalse(revoked.send(node, revoked.opener));
        Flow admitted = flow(NEIGHBOUR, SERVER, 80, TCP);
        assertTrue(admitted.open(node));
        assertWorks(admitted, true);
    }

    @Test
    void aRuleThatOutgrowsTheTableIsReportedByAFullPass() throws IOException {
        node.protect(SERVER, permit(":80", CLIENT));
        String[] clients =
                IntStream.range(0, 1200)
                        .mapToObj(i -> "10.100." + (20 + i / 200) + "." + i % 200)
                        .toArray(String[]::new);
        node.admit(SERVER, permit(":1-65534", clients)); // 60 permits each
        assertTrue(node.fastPath.isOutdated());

        node.pass();

        assertFalse(node.fastPath.isOutdated());
        assertTrue(node.fastPath.status().summary().contains("admit too many clients"));
    }

    @Test
    @Tag("long")
    void aUdpFlowReturnsToConntrackBeforeItsEntryExpires() throws IOException {
        node.protect(SERVER, permit(":80", CLIENT));
        Flow flow = flow(CLIENT, SERVER, 80, UDP);
        assertWorks(flow, true);

        Await.until("conntrack sees the flow", Duration.ofSeconds(30), () -> exchange(flow) > 0);
    }

    @Test
    void aClientCannotHideThatItStartedAUdpFlow() throws IOException {
        node.protect(SERVER, permit(":80", CLIENT));
        Flow flow = flow(CLIENT, SERVER, 80, UDP);
        assertTrue(Flow.forwards(node, flow.opener, flow.untrackable()));
        assertWorks(flow, true);

        node.admit(SERVER, permit(":80"));

        assertTrue(flow.send(node, flow.responder));
        assertFalse(flow.send(node, flow.opener));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void aSourcePortAdmitsNothingToAnotherProtectedContainer(int protocol) throws IOException {
        node.protect(SERVER, permit(":40000", NEIGHBOUR));
        node.protect(NEIGHBOUR, permit(":81", SERVER));

        Flow refused = flow(SERVER, NEIGHBOUR, 80, protocol);
        assertFalse(refused.send(node, refused.opener));

        Flow mutual = flow(SERVER, NEIGHBOUR, 81, protocol);
        assertTrue(mutual.open(node));
        assertWorks(mutual, true);
    }

    @Test
    void aProtectedClientKeepsBothDirectionsOnTheNormalPath() throws IOException {
        node.protect(SERVER, permit(":80", NEIGHBOUR));
        node.protect(NEIGHBOUR);
        Flow flow = flow(NEIGHBOUR, SERVER, 80, TCP);

        assertTrue(flow.open(node));
        assertWorks(flow, false);
    }

    @Test
    void aTrackedConnectionOfTheServerOutlastsThePermitThatItUsed() throws IOException {
        node.protect(SERVER, permit(""));
        Flow own = flow(SERVER, CLIENT, 80, TCP);
        assertTrue(own.open(node));
        assertWorks(own, false);

        node.admit(SERVER, permit("", CLIENT));
        assertWorks(own, true);
        node.admit(SERVER, permit(""));

        assertTrue(own.send(node, own.responder));
        assertWorks(own, false);
    }

    /// As after `conntrack -F`.
    @ParameterizedTest
    @ValueSource(strings = {"10.100.10.2", "*"})
    void conntrackMayPickUpAConnectionFromAnUnlistedPort(String client) throws IOException {
        node.protect(
                SERVER, permit(":80", client), permit(":50051", client), permit("/udp", client));
        Flow own = flow(SERVER, CLIENT, 80, TCP);
        while (own.nextInHandshake() != null) {
            var _ = own.next(own.nextInHandshake());
        }

        assertWorks(own, false);
    }
}
