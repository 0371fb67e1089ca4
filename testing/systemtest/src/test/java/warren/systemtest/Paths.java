// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import warren.control.PeerStatus;
import warren.lab.AgentCalls;
import warren.lab.WarrenNode;

/// The paths to peers, as `warren peers` names them.
public final class Paths {
    private Paths() {}

    public static void await(WarrenNode from, String to, String path) {
        await(from, to, path, path::equals);
    }

    /// @return the path that matched
    public static String await(WarrenNode from, String to, String what, Predicate<String> path) {
        AtomicReference<String> seen = new AtomicReference<>();
        from.await(
                "its path to " + to + " is " + what,
                agent -> {
                    seen.set(path(agent, to));
                    return path.test(seen.get());
                });
        return seen.get();
    }

    /// @return `none` if the node does not know the peer
    public static String path(AgentCalls agent, String to) throws IOException {
        return agent.peers().stream()
                .filter(peer -> peer.name().equals(to))
                .map(PeerStatus::path)
                .findFirst()
                .orElse("none");
    }
}
