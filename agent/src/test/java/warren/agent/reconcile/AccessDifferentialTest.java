// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.reconcile.WiredNode.permit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.reconcile.Flow.End;

/// Sends the same connections through a node with and without the fast path, while the clients of
/// two protected containers gain and lose their access. Both nodes must forward the same packets.
@Tag("root")
class AccessDifferentialTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final List<String> PROTECTED = List.of("10.100.4.2", "10.100.4.3");

    /// The last two are reached by VXLAN and through the tunnel.
    private static final List<String> ALL =
            List.of("10.100.4.2", "10.100.4.3", "10.100.8.2", "10.100.10.2");

    /// Each protected container has an entry for each of these, with clients that change.
    private static final List<String> ENTRIES = List.of("", ":80", ":1000-1999/tcp", ":53/udp");

    private static final List<Integer> PORTS = List.of(53, 80, 999, 1000, 1999, 2000, 9187);

    private final Random random = new Random(SEED);
    private final List<Flow> flows = new ArrayList<>();

    /// Pairs of a protected container and a client that it has ever admitted at all ports.
    private final Set<List<String>> onceAdmitted = new HashSet<>();

    private int nextPort = 40_000;

    @Test
    void clientsComeAndGo(@TempDir Path directory) throws IOException {
        assertSameVerdicts(directory, 20);
    }

    static void assertSameVerdicts(Path directory, int changes) throws IOException {
        try (WiredNode normal = new WiredNode(FastPathMode.OFF, directory);
                WiredNode fast = new WiredNode(FastPathMode.AUTO, directory)) {
            new AccessDifferentialTest().compare(normal, fast, changes);
        }
    }

    private void compare(WiredNode normal, WiredNode fast, int changes) throws IOException {
        for (String server : PROTECTED) {
            AccessFilters.Permit[] rule = randomRule(server);
            normal.protect(server, rule);
            fast.protect(server, rule);
        }
        normal.sh(Flow.IGNORE_CHECKSUMS);
        fast.sh(Flow.IGNORE_CHECKSUMS);
        for (int change = 0; change < changes; change++) {
            flows.removeIf(_ -> random.nextInt(3) == 0);
            for (int i = 0; i < 30; i++) {
                Flow flow = randomFlow();
                if (open(flow, normal, fast)) {
                    flows.add(flow);
                }
            }
            for (int i = 0; i < 8 * flows.size(); i++) {
                Flow flow = any(flows);
                var _ =
                        send(
                                flow,
                                random.nextBoolean() ? flow.opener : flow.responder,
                                normal,
                                fast);
            }
            String server = any(PROTECTED);
            AccessFilters.Permit[] rule = randomRule(server);
            normal.admit(server, rule);
            fast.admit(server, rule);
        }
        long bypassed = normal.forwarded() - fast.forwarded();
        assertTrue(
                bypassed > 5 * changes, "only " + bypassed + " took the fast path, seed " + SEED);
    }

    private boolean open(Flow flow, WiredNode normal, WiredNode fast) {
        boolean forwarded = true;
        while (forwarded && flow.nextInHandshake() != null) {
            forwarded = send(flow, flow.nextInHandshake(), normal, fast);
        }
        return forwarded;
    }

    /// Returns whether the node without the fast path has forwarded the packet.
    private boolean send(Flow flow, End from, WiredNode normal, WiredNode fast) {
        boolean established = flow.nextInHandshake() == null;
        RandomPackets.Packet packet = flow.next(from);
        boolean expected = Flow.forwards(normal, from, packet);
        boolean actual = Flow.forwards(fast, from, packet);
        // The one difference: a connection that a protected container has opened on the fast path
        // ends when the other end loses its access, because nothing has recorded who opened it.
        boolean mayBeLost =
                established
                        && flow.protocol == Flow.TCP
                        && from.equals(flow.responder)
                        && onceAdmitted.contains(List.of(flow.opener.address(), from.address()));
        if (actual || !mayBeLost) {
            assertEquals(expected, actual, flow + ", from " + from + ", seed " + SEED);
        }
        return expected;
    }

    private AccessFilters.Permit[] randomRule(String server) {
        List<AccessFilters.Permit> rule = new ArrayList<>(List.of(permit(":9187", "*")));
        for (String ports : ENTRIES) {
            List<String> clients =
                    ALL.stream().filter(_ -> random.nextInt(ports.isEmpty() ? 4 : 2) == 0).toList();
            rule.add(permit(ports, clients.toArray(String[]::new)));
            if (ports.isEmpty()) {
                clients.forEach(client -> onceAdmitted.add(List.of(server, client)));
            }
        }
        return rule.toArray(AccessFilters.Permit[]::new);
    }

    private Flow randomFlow() {
        String one = any(PROTECTED);
        String other = any(ALL.stream().filter(it -> !it.equals(one)).toList());
        boolean inbound = random.nextInt(3) != 0;
        return new Flow(
                new End(inbound ? other : one, nextPort++),
                new End(inbound ? one : other, any(PORTS)),
                random.nextBoolean() ? Flow.TCP : Flow.UDP,
                random.nextBoolean());
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
