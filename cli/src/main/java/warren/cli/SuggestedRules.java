// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.Diagnosis;
import warren.control.MissingNode;
import warren.control.text.NameList;
import warren.control.text.RuleText;
import warren.control.text.ShellText;

/// Collects the clients that `warren access suggest` sees, and writes the commands that admit them.
/// Thread-safe, because Ctrl-C prints the result from another thread.
final class SuggestedRules {
    private static final String DEFAULT = "*";

    private static final int NAMES_SHOWN = 10;

    private record Subject(String network, String name) {}

    private static final class Seen {
        final Set<ClientReport.Entry> entries = new HashSet<>();
        final Set<String> alsoAdmitted = new TreeSet<>();
        final CollectedConnections unnamed = new CollectedConnections();
        final CollectedConnections refused = new CollectedConnections();
    }

    /// The rule for `*` comes last, because it closes every server that has no rule yet.
    private final Map<Subject, Seen> servers =
            new TreeMap<>(
                    Comparator.comparing(Subject::network)
                            .thenComparing(it -> it.name.equals(DEFAULT))
                            .thenComparing(Subject::name));

    private final Set<MissingNode> missing = new HashSet<>();

    /// The nodes that every list has lacked; null before the first list.
    private @Nullable Set<MissingNode> neverComplete;

    private boolean hasFailed;

    synchronized void add(ClientReport report) {
        for (ClientReport.Server server : report.servers()) {
            Seen seen =
                    servers.computeIfAbsent(
                            new Subject(server.network(), server.name()), _ -> new Seen());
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
        return warn(console) ? Exit.FAILED : Exit.DONE;
    }

    private static String command(Subject subject, String rule) {
        return "warren access set %s %s --network %s"
                .formatted(
                        ShellText.quote(subject.name),
                        ShellText.quote(rule),
                        ShellText.quote(subject.network));
    }

    /// Returns whether the commands would refuse a connection that was seen.
    private boolean warn(Console console) {
        List<String> warnings = new ArrayList<>();
        ConnectionsCommand.describe(missing)
                .forEach(it -> warnings.add("at times " + it + ", so clients may be missing"));
        if (hasFailed) {
            warnings.add("at times this node's agent gave no list, so clients may be missing");
        }
        boolean cutsOff = false;
        for (var server : servers.entrySet()) {
            String name = server.getKey().name;
            Seen seen = server.getValue();
            if (seen.entries.isEmpty() && !name.equals(DEFAULT)) {
                warnings.add(
                        "no client that a rule can name has connected to "
                                + name
                                + ", so its rule admits nothing");
            }
            if (!seen.alsoAdmitted.isEmpty()) {
                warnings.add(
                        "the rule for %s may also admit other containers that have a client's name: %s"
                                .formatted(name, NameList.of(seen.alsoAdmitted, NAMES_SHOWN)));
            }
            for (ConnectionSummary each : seen.unnamed.list()) {
                warnings.add(whyNotAdmitted(each, name.equals(DEFAULT)));
                cutsOff |=
                        each.port() != 0 && each.client().kind() != ConnectionSummary.Kind.UNKNOWN;
            }
            seen.refused
                    .list()
                    .forEach(
                            it ->
                                    warnings.add(
                                            "%s was refused at %s, and stays refused"
                                                    .formatted(
                                                            ConnectionsCommand.title(it.client()),
                                                            destination(it))));
        }
        console.printWarnings(warnings);
        if (cutsOff) {
            console.printError("these rules would refuse some of the connections that were seen");
        }
        return cutsOff;
    }

    private static String whyNotAdmitted(ConnectionSummary seen, boolean isServerUnnamed) {
        String client = ConnectionsCommand.title(seen.client());
        if (isServerUnnamed) {
            return "%s has connected to %s, which has no name that a rule can use. If that is on a worker, list its name in the worker's invitation"
                    .formatted(client, destination(seen));
        }
        if (seen.client().kind() == ConnectionSummary.Kind.UNKNOWN) {
            return "%s has connected to %s, but is gone, and its name is unknown. If it was a job that runs again, add its name"
                    .formatted(client, destination(seen));
        }
        if (seen.port() == 0) {
            return "%s has sent pings or other traffic without a port to %s, which only an entry without a port admits"
                    .formatted(client, seen.server().name());
        }
        return "%s has connected to %s, but a rule cannot name that client. Only the entry *:%s admits it"
                .formatted(client, destination(seen), seen.portText());
    }

    private static String destination(ConnectionSummary seen) {
        return seen.server().name() + (seen.port() == 0 ? "" : ":" + seen.portText());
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
