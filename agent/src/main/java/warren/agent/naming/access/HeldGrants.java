// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import warren.agent.base.store.StateFile;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// The grants that this node holds. They are saved until the host reboots, so that a restarted
/// agent keeps admitting their addresses. Confined to the reconcile loop.
final class HeldGrants {

    private final StateFile<Map<NodeId, Set<NamedAddress>>> file;
    private final Map<NodeId, GrantSession> sessions = new TreeMap<>();

    HeldGrants(StateFile<Map<NodeId, Set<NamedAddress>>> file) throws IOException {
        this.file = file;
        file.loadUnlessDamaged() // lost grants are requested again
                .forEach((issuer, grants) -> sessions.put(issuer, new GrantSession(grants)));
    }

    GrantSession session(NodeId issuer) {
        return sessions.computeIfAbsent(issuer, _ -> new GrantSession(Set.of()));
    }

    Set<NodeId> issuers() {
        return new TreeSet<>(sessions.keySet());
    }

    /// The grants that are valid, by issuer.
    Map<NodeId, Set<NamedAddress>> select(BiPredicate<NodeId, NamedAddress> valid) {
        Map<NodeId, Set<NamedAddress>> all = new TreeMap<>();
        sessions.forEach((issuer, session) -> all.put(issuer, new HashSet<>(session.admitted())));
        all.forEach((issuer, grants) -> grants.removeIf(it -> !valid.test(issuer, it)));
        all.values().removeIf(Set::isEmpty);
        return all;
    }

    /// Cancels all other grants.
    void retain(Map<NodeId, Set<NamedAddress>> kept) {
        sessions.forEach(
                (id, session) -> session.retain(kept.getOrDefault(id, Set.of())::contains));
    }

    /// Notes that the ruleset admits only the remaining grants, so that the cancelled grants can be
    /// given back.
    ///
    /// @param gone nodes whose sessions end. If such a node returns, it recalls what it has issued
    void commit(Predicate<NodeId> gone) throws IOException {
        if (!file.trySave(select((_, _) -> true))) {
            file.save(Map.of()); // an outdated file would admit too much
        }
        sessions.values().forEach(GrantSession::committed);
        sessions.keySet().removeIf(gone);
    }
}
