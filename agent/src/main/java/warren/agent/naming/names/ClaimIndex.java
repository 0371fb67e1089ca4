// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// The claims that the listed nodes publish, by name. Not thread-safe.
final class ClaimIndex {
    /// By [NameClaim#key].
    private final Map<String, List<Contest.Entry>> entries = new HashMap<>();

    void add(
            NodeId node,
            Function<NameClaim, Contest.Standing> standing,
            List<NamedAddress> published) {
        claimsIn(published)
                .forEach(
                        it ->
                                entries.computeIfAbsent(it.key(), _ -> new ArrayList<>(1))
                                        .add(new Contest.Entry(node, standing.apply(it), it)));
    }

    void remove(NodeId node, List<NamedAddress> published) {
        claimsIn(published)
                .forEach(
                        claim ->
                                entries.computeIfPresent(
                                        claim.key(),
                                        (_, all) -> {
                                            all.removeIf(it -> it.node().equals(node));
                                            return all.isEmpty() ? null : all;
                                        }));
    }

    static Stream<NameClaim> claimsIn(List<NamedAddress> published) {
        return published.stream()
                .filter(it -> it.address().equals(NameEncoding.NOWHERE))
                .flatMap(it -> Stream.ofNullable(NameClaim.parse(it.name())));
    }

    /// The claims to a name, by the number of their network.
    Map<Integer, Contest> contests(String name) {
        List<Contest.Entry> found = entries.isEmpty() ? null : entries.get(NameClaim.key(name));
        return found == null
                ? Map.of()
                : found.stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> it.claim().network(),
                                        Collectors.collectingAndThen(
                                                Collectors.toList(), Contest::new)));
    }
}
