// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.peer.PublicAddresses;
import warren.agent.problem.Refusal;
import warren.cluster.join.JoinToken;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;
import warren.control.text.UserText;

/// The addresses that `join` tries, and the advice when none answers.
final class JoinSeeds {
    private JoinSeeds() {}

    /// Puts `via` before the token's addresses. Its default port is the issuer's join port.
    static List<HostPort> of(@Nullable String via, List<HostPort> listed) throws RefusedException {
        if (via == null) {
            return listed;
        }
        try {
            HostPort first = HostPort.parse(UserText.value(via), listed.getFirst().port());
            return merge(List.of(first), listed);
        } catch (IllegalArgumentException e) {
            throw Refusal.of("invalid --via: " + e.getMessage(), "write HOST[:PORT]");
        }
    }

    /// Both lists in order, without duplicates, and cut to the number that a token can hold.
    static List<HostPort> merge(List<HostPort> first, List<HostPort> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .limit(JoinToken.MAX_SEEDS)
                .toList();
    }

    /// Null if a public address was tried.
    ///
    /// @param kind `token` or `invitation`
    static @Nullable String natHint(String kind, List<HostPort> tried) {
        return tried.stream().anyMatch(PublicAddresses::isPublic)
                ? null
                : "the "
                        + kind
                        + " holds only private addresses. If the member is behind NAT, such as a"
                        + " cloud VM set up without --endpoint, add `--via PUBLIC_HOST`, or run"
                        + " `warren endpoint --set PUBLIC_HOST` there and create a new "
                        + kind;
    }
}
