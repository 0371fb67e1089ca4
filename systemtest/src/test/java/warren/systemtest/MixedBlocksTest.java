// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.control.AddressOwner;
import warren.control.AddressPrefix;
import warren.control.ContainerStatus;
import warren.control.ControlClient;
import warren.control.InitRequest;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.net.IpPrefix;

/// Earlier releases never claim blocks smaller than /30, but must route those of the current build,
/// and keep them after a rollback.
@Tag("root")
@Tag("long")
@Tag("scalable")
final class MixedBlocksTest {
    private static final String SUBNET = "10.100.50.0/26";

    @AutoClose private final Lan lan = new Lan();

    static List<String> releases() {
        return Variants.of(List.of("110ed4d3", "44c7da73"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void releasesAgreeOnBlocksOfOneAndTwoAddresses(String release) {
        String old = Fixtures.path("old-release", release);
        WarrenNode a = new WarrenNode(lan.machine("a", 1), old);
        WarrenNode b = new WarrenNode(lan.machine("b", 2), Dist.launcher());
        a.startAgent();
        a.ask(agent -> agent.init(new InitRequest("a", "10.100.0.0/18", List.of())));
        for (int i = 0; i < 53; i++) { // takes 14 of the 16 blocks
            a.container("a" + i, SUBNET);
        }
        b.join(a);
        b.awaitAlivePeers(1);
        for (int i = 0; i < 5; i++) {
            b.container("b" + i, SUBNET);
        }
        Map<String, List<IpPrefix>> owners = owners(b);
        List<Integer> lengths = owners.get("b").stream().map(IpPrefix::length).toList();
        assertTrue(lengths.containsAll(List.of(31, 32)), owners::toString);
        assertAgreement(owners, a, b);
        b.awaitProblem("the isolated network " + SUBNET + " is 9");
        assertEquals(1, b.warren("status", "--check").exit());

        b.upgrade(old);
        assertAgreement(owners, a, b);
        a.upgrade(Dist.launcher());
        b.upgrade(Dist.launcher());
        assertEquals(owners.get("b"), owners(b).get("b"));
        assertReachable(a, b);
    }

    private static void assertAgreement(
            Map<String, List<IpPrefix>> expected, WarrenNode a, WarrenNode b) {
        for (WarrenNode node : List.of(a, b)) {
            Await.until("the owners are " + expected, () -> owners(node).equals(expected));
            assertEquals(List.of(), node.ask(ControlClient::addresses).conflicts());
        }
        assertReachable(a, b);
    }

    private static void assertReachable(WarrenNode a, WarrenNode b) {
        List<ContainerStatus> containers = b.ask(ControlClient::status).containers();
        assertEquals(5, containers.size());
        containers.forEach(container -> a.awaitPing("a0", container.address()));
    }

    /// The prefixes of each node in the isolated network, as one node sees them.
    private static Map<String, List<IpPrefix>> owners(WarrenNode node) {
        Map<String, List<IpPrefix>> owners = new TreeMap<>();
        for (AddressOwner owner : node.ask(ControlClient::addresses).owners()) {
            owners.put(
                    owner.name(),
                    owner.prefixes().stream()
                            .map(AddressPrefix::ipv4)
                            .map(IpPrefix::parse)
                            .filter(IpPrefix.parse(SUBNET)::contains)
                            .toList());
        }
        return owners;
    }
}
