// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import warren.net.Endpoint;
import warren.net.port.Loopback;

/// What each [EntryPoint] needs to know about all peers, gathered in one visit.
///
/// @param failing how many peers may be unreachable
/// @param cutOff how many peers run, but are unreachable
/// @param loopbacks the endpoints in use that lead to a WebSocket connection
record PeerSurvey(int failing, int cutOff, Set<Endpoint> loopbacks) {
    static final PeerSurvey NONE = new PeerSurvey(0, 0, Set.of());

    static PeerSurvey of(Collection<Peer> peers) {
        int failing = 0;
        int cutOff = 0;
        Set<Endpoint> loopbacks = new HashSet<>();
        for (Peer peer : peers) {
            failing += peer.isFailing() ? 1 : 0;
            cutOff += peer.summary().cutOff() ? 1 : 0;
            Endpoint current = peer.path().current();
            if (current != null && Loopback.role(current) != null) {
                loopbacks.add(current);
            }
        }
        return new PeerSurvey(failing, cutOff, loopbacks);
    }
}
