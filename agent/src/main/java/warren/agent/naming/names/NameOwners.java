// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.names.NodeNames.Entry;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.ClusterContainer.Kind;

/// Decides to which of the addresses with one name that name leads. Guarded by the [NameTable].
record NameOwners(NetworkMap map, ClaimIndex claims) {
    /// An exposed machine usually has data that a container of its name lacks. A device comes last,
    /// so that a service's traffic never goes to a laptop.
    private static final List<Kind> PRECEDENCE = List.of(Kind.EXPOSED, Kind.CONTAINER, Kind.DEVICE);

    /// @param entries only those whose node owns the address
    /// @param project the client's Compose project; empty if it has none
    /// @param own that project's service with this name; [ServiceId#NONE] if it has none
    /// @param isNode whether an entry is a node's own name, which takes the name from nothing else
    List<Entry> select(
            List<Entry> entries,
            String name,
            String project,
            ServiceId own,
            Predicate<Entry> isNode) {
        List<Entry> holders = ofHolders(entries, name, project, own);
        if (own.equals(ServiceId.NONE)) {
            return ofFirstKind(holders, isNode);
        }
        return holders.stream()
                .filter(it -> !own.isNamesakeOf(it.service()) && kindOf(it) == Kind.CONTAINER)
                .toList();
    }

    /// Leaves out the containers whose claim to the name has lost, or holds only for another
    /// project.
    private List<Entry> ofHolders(List<Entry> entries, String name, String project, ServiceId own) {
        Map<Integer, Contest> contests = claims.contests(name);
        if (contests.isEmpty()) {
            return entries;
        }
        List<Entry> kept = new ArrayList<>(entries);
        contests.forEach(
                (network, contest) -> {
                    List<Contest.Entry> holders =
                            contest.holdersFor(
                                    project.isEmpty() ? "" : ServiceId.hash(project), own);
                    kept.removeIf(
                            it -> networkOf(it) == network && !leadsTo(contest, it, name, holders));
                });
        return kept;
    }

    /// On each network, keeps the entries of the kind that has [#PRECEDENCE].
    private List<Entry> ofFirstKind(List<Entry> entries, Predicate<Entry> isNode) {
        if (entries.size() == 1 || entries.stream().allMatch(it -> kindOf(it) == Kind.CONTAINER)) {
            return entries;
        }
        Map<Integer, Integer> first = new HashMap<>();
        entries.stream()
                .filter(isNode.negate())
                .forEach(it -> first.merge(networkOf(it), rank(it), Math::min));
        return entries.stream()
                .filter(it -> isNode.test(it) || Objects.equals(first.get(networkOf(it)), rank(it)))
                .toList();
    }

    private static int rank(Entry entry) {
        return PRECEDENCE.indexOf(kindOf(entry));
    }

    private static Kind kindOf(Entry entry) {
        return entry.node().kindOf(entry.address());
    }

    /// Whether a container still publishes a name that another set of data has won.
    boolean isSuperseded(Entry entry, String name) {
        Contest contest = claims.contests(name).get(networkOf(entry));
        return contest != null && !leadsTo(contest, entry, name, contest.holders());
    }

    private boolean leadsTo(
            Contest contest, Entry entry, String name, List<Contest.Entry> holders) {
        NodeNames node = entry.node();
        if (map.isOtherWorker(node.id) && contest.isHeldByAdmin()) {
            return false;
        }
        return kindOf(entry) != Kind.CONTAINER // only containers make claims
                || contest.leadsTo(
                        node.id,
                        node.serviceOf(entry.address(), name),
                        makesClaims(node.id),
                        holders);
    }

    /// False for a node on version 0.3.0.
    boolean makesClaims(NodeId node) {
        Member member = map.member(node);
        return member == null || member.record().supports(Capability.NAME_CLAIMS);
    }

    private int networkOf(Entry entry) {
        return map.cluster().network().around(entry.address()).number();
    }
}
