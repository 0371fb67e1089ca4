// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

final class CatchUpTest {
    private static List<IpAddress> addresses(String hosts) {
        return hosts.chars().mapToObj(it -> IpAddress.parse("10.100.0." + (char) it)).toList();
    }

    /// Each digit is a replica. The agent cannot judge 8 and 9 yet.
    @ParameterizedTest
    @CsvSource({
        "19, 1, 1", // an uncertain replica is not added
        "1, 19, 19", // nor removed
        "29, 19, 29", // a certain replica is replaced at once
        "9, 1, 1",
        "9, '', 9",
        "'', 1, ''"
    })
    void anUncertainReplicaKeepsItsPlace(String found, String before, String expected) {
        var catchUp =
                new CatchUp(OverlayNetwork.DEFAULT, true, it -> !addresses("89").contains(it));
        Services.Replicas replicas =
                catchUp.correct(
                        new Services.Replicas(addresses(found), Set.of()),
                        addresses(before),
                        addresses("3"));
        assertEquals(
                new Services.Replicas(addresses(expected), Set.copyOf(addresses(expected))),
                replicas);
    }

    /// A rule has one source address, which works on only one network.
    @ParameterizedTest
    @CsvSource({
        "false, 10.100.0.3 10.100.200.3, 10.100.0.9",
        "true, 10.100.0.3 10.100.200.3, 10.100.200.2",
        "false, 10.100.200.3, 10.100.200.2" // the client has left the earlier replica's network
    })
    void theReplicasOfTwoNetworksAreNeverMixed(
            boolean knowsAllNames, String client, String expected) {
        IpAddress remote = IpAddress.parse("10.100.0.9");
        IpAddress local = IpAddress.parse("10.100.200.2");
        Services.Replicas replicas =
                new CatchUp(OverlayNetwork.DEFAULT, knowsAllNames, local::equals)
                        .correct(
                                new Services.Replicas(List.of(local), Set.of(local)),
                                List.of(remote),
                                Stream.of(client.split(" ")).map(IpAddress::parse).toList());
        assertEquals(List.of(IpAddress.parse(expected)), replicas.selected());
    }
}
