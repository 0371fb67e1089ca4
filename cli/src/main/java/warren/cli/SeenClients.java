// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;

/// The union of the [ClientReport.Server]s that `warren access suggest` has got for one name. Not
/// thread-safe.
final class SeenClients {
    final Set<ConnectionSummary.End> containers = new LinkedHashSet<>();
    final Set<ConnectionSummary.End> alternatives = new LinkedHashSet<>();
    final Set<ClientReport.Entry> entries = new HashSet<>();
    private final Set<ClientReport.Entry> possible = new HashSet<>();
    final Set<String> alsoAdmitted = new TreeSet<>();
    final CollectedConnections unnamed = new CollectedConnections();
    final CollectedConnections refused = new CollectedConnections();

    void add(ClientReport.Server next) {
        containers.addAll(next.containers());
        alternatives.addAll(next.alternatives());
        entries.addAll(next.entries());
        possible.addAll(next.possible());
        alsoAdmitted.addAll(next.alsoAdmitted());
        unnamed.add(next.unnamed());
        refused.add(next.refused());
    }

    void add(SeenClients other) {
        containers.addAll(other.containers);
        alternatives.addAll(other.alternatives);
        entries.addAll(other.entries);
        possible.addAll(other.possible);
        alsoAdmitted.addAll(other.alsoAdmitted);
        unnamed.add(other.unnamed.list());
        refused.add(other.refused.list());
    }

    /// The possible clients that no other list has confirmed.
    Set<ClientReport.Entry> doubtful() {
        return possible.stream().filter(it -> !entries.contains(it)).collect(Collectors.toSet());
    }

    /// Whether the rule may refuse a TCP or UDP connection that was seen.
    boolean cutsOff() {
        return !doubtful().isEmpty()
                || unnamed.list().stream()
                        .anyMatch(
                                it ->
                                        it.port() != 0
                                                && it.client().kind()
                                                        != ConnectionSummary.Kind.UNKNOWN);
    }
}
