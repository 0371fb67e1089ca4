// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.ContainerRule;
import warren.control.Diagnosis;
import warren.control.MissingNode;
import warren.control.text.RuleText;
import warren.control.text.ShellText;

/// Collects the clients that `warren access suggest` sees, and writes the commands that admit them.
/// Thread-safe, because Ctrl-C prints the result from another thread.
final class SuggestedRules {
    static final String DEFAULT = "*";

    record Subject(String network, String name) {
        boolean isDefault() {
            return name.equals(DEFAULT);
        }
    }

    /// The union of the [ClientReport.Server]s of one subject.
    static final class Seen {
        final Set<ClientReport.Entry> entries = new HashSet<>();
        final Set<ConnectionSummary.End> containers = new LinkedHashSet<>();
        final Set<ConnectionSummary.End> alternatives = new LinkedHashSet<>();
        final Set<ClientReport.Entry> possible = new HashSet<>();
        final Set<String> alsoAdmitted = new TreeSet<>();
        final CollectedConnections unnamed = new CollectedConnections();
        final CollectedConnections refused = new CollectedConnections();

        /// The possible clients that no other list has confirmed.
        Set<ClientReport.Entry> doubtful() {
            return possible.stream()
                    .filter(it -> !entries.contains(it))
                    .collect(Collectors.toSet());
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

    /// The rule for `*` comes last, because it closes every server that has no rule yet.
    private final Map<Subject, Seen> servers =
            new TreeMap<>(
                    Comparator.comparing(Subject::network)
                            .thenComparing(Subject::isDefault)
                            .thenComparing(Subject::name));

    private final RuleWarnings ruleWarnings;

    private final Set<MissingNode> missing = new HashSet<>();

    /// The nodes that every list has lacked; null before the first list.
    private @Nullable Set<MissingNode> neverComplete;

    private boolean hasFailed;

    /// @param inForce the containers' rules at the start of the watch
    SuggestedRules(List<ContainerRule> inForce) {
        ruleWarnings = new RuleWarnings(inForce, servers);
    }

    synchronized void add(ClientReport report) {
        for (ClientReport.Server server : report.servers()) {
            Seen seen =
                    servers.computeIfAbsent(
                            new Subject(server.network(), server.name()), _ -> new Seen());
            seen.containers.addAll(server.containers());
            seen.alternatives.addAll(server.alternatives());
            seen.possible.addAll(server.possible());
            seen.entries.addAll(server.entries());
            seen.alsoAdmitted.addAll(server.alsoAdmitted());
            seen.unnamed.add(server.unnamed());
            seen.refused.add(server.refused());
        }
        missing.addAll(report.missing());
        if (neverComplete == null) {
            neverComplete = new HashSet<>(report.missing());
        } else {
            neverComplete.retainAll(report.missing());
        }
    }

    /// Notes that the agent has not given a list.
    synchronized void addFailure() {
        hasFailed = true;
    }

    /// Prints only the commands to the standard output, and none if they would cut off clients that
    /// are unknown.
    synchronized int print(Console console) {
        if (neverComplete != null && !neverComplete.isEmpty()) {
            Diagnosis problem =
                    Diagnosis.of("the clients on some of the servers' nodes are unknown");
            for (String each : ConnectionsCommand.describe(neverComplete)) {
                problem = problem.because(each);
            }
            console.printError(
                    problem.fix("check those nodes, and try again", "warren status").refusal());
            return Exit.FAILED;
        }
        List<String> commands = new ArrayList<>();
        for (var server : servers.entrySet()) {
            String rule = rule(server.getValue().entries);
            if (!RuleText.fitsNetwork(rule)) {
                String name = server.getKey().name;
                console.printError(
                        Diagnosis.of(name + " has too many clients and ports for one rule")
                                .fix(
                                        "list them, and write a rule with ranges of ports or a common alias",
                                        "warren connections " + ShellText.quote(name))
                                .refusal());
                return Exit.FAILED;
            }
            commands.add(command(server.getKey(), rule));
        }
        // If a server's rule is refused, the rule for `*` must not close that server.
        console.out().println(String.join(" &&\n", commands));
        console.printWarnings(gaps());
        console.printWarnings(ruleWarnings.list());
        if (servers.values().stream().anyMatch(Seen::cutsOff)) {
            console.printError("these rules may refuse some of the connections that were seen");
            return Exit.FAILED;
        }
        return Exit.DONE;
    }

    private List<String> gaps() {
        List<String> all = new ArrayList<>(ConnectionsCommand.describe(missing));
        if (hasFailed) {
            all.add("this node's agent gave no list");
        }
        return all.stream().map(it -> "at times " + it + ", so clients may be missing").toList();
    }

    private static String command(Subject subject, String rule) {
        return "warren access set %s %s --network %s"
                .formatted(
                        ShellText.quote(subject.name),
                        ShellText.quote(rule),
                        ShellText.quote(subject.network));
    }

    /// A short rule that admits exactly these entries.
    static String rule(Set<ClientReport.Entry> entries) {
        // For each client and port, what follows the port: nothing if both protocols were seen.
        Map<String, Map<Integer, String>> seen = new TreeMap<>();
        for (ClientReport.Entry each : entries) {
            seen.computeIfAbsent(each.client(), _ -> new TreeMap<>())
                    .merge(each.port(), "/" + each.protocol(), (_, _) -> "");
        }
        List<String> words = new ArrayList<>();
        seen.forEach(
                (client, ports) ->
                        ports.forEach(
                                (first, suffix) -> {
                                    if (!suffix.equals(ports.get(first - 1))) {
                                        int last = first;
                                        while (suffix.equals(ports.get(last + 1))) {
                                            last++;
                                        }
                                        words.add(
                                                client
                                                        + ":"
                                                        + first
                                                        + (last == first ? "" : "-" + last)
                                                        + suffix);
                                    }
                                }));
        return words.isEmpty() ? "none" : String.join(",", words);
    }
}
