// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Objects;
import java.util.function.Consumer;

/// Decides which changes of a path are worth a [PathEvent.Changed].
final class PathChanges {
    private PathChanges() {}

    /// @param before the peer's previous summary
    static void report(Peer peer, Peer.Summary before, Consumer<PathEvent> events) {
        Peer.Summary now = peer.summary();
        boolean moved = !Objects.equals(before.at(), now.at());
        boolean rechecked = before.health() != now.health();
        if (((moved || rechecked) && (isUnusual(peer, before) || isUnusual(peer, now)))
                || !Objects.equals(before.vxlan(), now.vxlan())) {
            events.accept(
                    new PathEvent.Changed(
                            peer.id(),
                            now.at(),
                            peer.path().kind(),
                            now.vxlan() != null,
                            peer.path().isOnTrial(),
                            now.health()));
        }
    }

    private static boolean isUnusual(Peer peer, Peer.Summary path) {
        return path.health().blamesPath()
                || path.health() == TunnelHealth.ECHOES_DROPPED
                || (path.at() != null && !peer.kind(path.at()).isDirectUdp());
    }
}
