// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.ContainerRule;
import warren.control.Diagnosis;
import warren.control.MissingNode;
import warren.control.text.NameList;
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

    /// The rule for `*` comes last, because it closes every server that has no rule yet.
    private static final Comparator<Subject> ORDER =
            Comparator.comparing(Subject::network)
                    .thenComparing(Subject::isDefault)
                    .thenComparing(Subject::name);

    /// A name means different services if Compose projects start or stop during the watch.
    ///
    /// @param qualifiedName see [ClientReport.Server]
    private record Meaning(Subject subject, @Nullable String qualifiedName) {}

    private final Map<Meaning, SeenClients> byMeaning = new HashMap<>();
    private final List<ContainerRule> inForce;
    private final Set<MissingNode> missing = new HashSet<>();

    /// The nodes that every list has lacked; null before the first list.
    private @Nullable Set<MissingNode> neverComplete;

    private final Set<String> restarted = new TreeSet<>();
    private boolean hasFailed;

    /// @param inForce the containers' rules at the start of the watch
    SuggestedRules(List<ContainerRule> inForce) {
        this.inForce = inForce;
    }

    synchronized void add(ClientReport report) {
        for (ClientReport.Server server : report.servers()) {
            var meaning =
                    new Meaning(
                            new Subject(server.network(), server.name()), server.qualifiedName());
            byMeaning.computeIfAbsent(meaning, _ -> new SeenClients()).add(server);
        }
        restarted.addAll(report.restarted());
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
        Map<Subject, SeenClients> servers = bySubject();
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
        if (!restarted.isEmpty()) {
            console.printWarnings(
                    List.of(
                            "a job that ended just before the restart of %s may be missing; if so, watch again"
                                    .formatted(NameList.of(restarted, 10))));
        }
        console.printWarnings(new RuleWarnings(inForce, servers).list());
        if (servers.values().stream().anyMatch(SeenClients::cutsOff)) {
            console.printError("these rules may refuse some of the connections that were seen");
            return Exit.FAILED;
        }
        return Exit.DONE;
    }

    /// A client must pass the rules for both `api` and `api.shop`, so a name that has had several
    /// meanings is always qualified.
    private Map<Subject, SeenClients> bySubject() {
        Map<Subject, SeenClients> all = new TreeMap<>(ORDER);
        byMeaning.forEach(
                (meaning, seen) -> {
                    Subject subject = meaning.subject;
                    String qualified = meaning.qualifiedName;
                    if (qualified != null
                            && byMeaning.keySet().stream()
                                    .anyMatch(it -> isOtherMeaning(it, meaning))) {
                        subject = new Subject(subject.network, qualified);
                    }
                    all.computeIfAbsent(subject, _ -> new SeenClients()).add(seen);
                });
        addStandbys(all);
        return all;
    }

    /// A client that shares a name with its server is a standby, and gets the server's clients at a
    /// failover. The server's rule covers it, unless several projects have that name.
    private static void addStandbys(Map<Subject, SeenClients> all) {
        Map.copyOf(all)
                .forEach(
                        (subject, seen) -> {
                            for (ConnectionSummary.End each : List.copyOf(seen.alternatives)) {
                                if (subject.name.contains(".")
                                        && seen.entries.stream()
                                                .anyMatch(it -> it.client().equals(each.name()))) {
                                    SeenClients standby =
                                            all.computeIfAbsent(
                                                    new Subject(subject.network, each.name()),
                                                    _ -> new SeenClients());
                                    standby.containers.add(each);
                                    seen.entries.stream()
                                            .filter(it -> !it.client().equals(each.name()))
                                            .forEach(standby.entries::add);
                                    all.values().forEach(it -> it.alternatives.remove(each));
                                }
                            }
                        });
    }

    private static boolean isOtherMeaning(Meaning other, Meaning own) {
        return other.subject.equals(own.subject)
                ? other.qualifiedName != null && !other.equals(own)
                : other.subject.network.equals(own.subject.network)
                        && other.subject.name.startsWith(own.subject.name + ".");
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
