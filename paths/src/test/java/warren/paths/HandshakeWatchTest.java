// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.paths.Times.ZERO;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;

class HandshakeWatchTest {
    private static final Endpoint TUNNEL = Endpoint.of(IpAddress.v4(1), 51820);

    /// @param tests a letter for each test, in which `a`ll probes, only the `p`lain probe or `n`o
    ///     probe is answered
    @ParameterizedTest
    @CsvSource({
        "ppp, true",
        "pnpp, true",
        "pp, false",
        "ppapp, false",
        "pppa, false",
        "nnn, false"
    })
    void onlyThreeTestsInARowShowAFilter(String tests, boolean filtered) {
        PeerEndpoints member =
                new PeerEndpoints(
                        new NodeId(0, 1), true, List.of(TUNNEL), List.of(), null, List.of(), true);
        Topology topology =
                Topologies.of(new NodeId(0, 9), IpAddress.v4(9), List.of(), List.of(member));
        Peer peer = Topologies.peer(topology, member);
        ProbeLog probes = new ProbeLog();
        HandshakeWatch watch = new HandshakeWatch(peer, probes.requests::probe, ZERO);

        for (int i = 0; i < tests.length(); i++) {
            char test = tests.charAt(i);
            PathTime now = ZERO.plus(i * Timings.FILTER_TEST_PAUSE);
            watch.test(TUNNEL, now);
            probes.answer(length -> test == 'a' || (test == 'p' && length == Probe.LENGTH), now);
        }

        assertEquals(filtered, watch.isFiltered());
    }
}
