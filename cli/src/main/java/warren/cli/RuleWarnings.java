// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.cli.SuggestedRules.Subject;
import warren.control.ClientReport;
import warren.control.ConnectionSummary;
import warren.control.ContainerRule;
import warren.control.text.NameList;
import warren.control.text.RuleText;

/// What an operator should know before running the commands of `warren access suggest`. Not
/// thread-safe.
final class RuleWarnings {
    private static final int NAMES_SHOWN = 10;

    /// By default, Linux picks the ports from here upwards for sockets that ask for any port.
    private static final int FIRST_DYNAMIC_PORT = 32768;

    private final Map<String, ContainerRule> byAddress = new HashMap<>();
    private final Map<Subject, SeenClients> servers;

    RuleWarnings(List<ContainerRule> inForce, Map<Subject, SeenClients> servers) {
        inForce.forEach(it -> byAddress.put(it.address(), it));
        this.servers = servers;
    }

    List<String> list() {
        List<String> all = new ArrayList<>();
        servers.forEach(
                (subject, seen) -> {
                    if (subject.isDefault()) {
                        all.addAll(aboutDefault(subject, seen));
                    } else {
                        all.addAll(aboutRulesInForce(subject, seen));
                        all.addAll(aboutEntries(subject.name(), seen));
                        all.addAll(aboutSharedNames(subject, seen));
                    }
                    seen.unnamed
                            .list()
                            .forEach(it -> all.add(whyNotAdmitted(it, subject.isDefault())));
                    all.addAll(aboutRefusals(seen));
                });
        return all.stream().distinct().toList();
    }

    private static List<String> aboutEntries(String name, SeenClients seen) {
        List<String> all = new ArrayList<>();
        if (seen.entries.isEmpty()) {
            all.add(
                    "no client that a rule can name has connected to "
                            + name
                            + ", so its rule admits nothing");
        }
        for (String client : clients(seen, it -> RuleText.isGeneratedName(it.client()))) {
            all.add(
                    "the rule for %s names %s. If Docker has generated that name, give the client a name or alias that its next container has too"
                            .formatted(name, client));
        }
        for (String client : clients(seen, it -> it.port() >= FIRST_DYNAMIC_PORT)) {
            all.add(
                    "%s has used a port of %s that may differ next time, as with FTP or a late UDP reply. If so, admit %1$s without a port, and check whether %2$s also connects to %1$s"
                            .formatted(client, name));
        }
        if (!seen.doubtful().isEmpty()) {
            all.add(
                    "it is not certain which containers have connected to %s, because addresses are reused. Watch again in two minutes, or add those of these entries that are real clients: %s"
                            .formatted(name, SuggestedRules.rule(seen.doubtful())));
        }
        if (!seen.alsoAdmitted.isEmpty()) {
            all.add(
                    "the rule for %s may also admit other containers that have a client's name: %s"
                            .formatted(name, NameList.of(seen.alsoAdmitted, NAMES_SHOWN)));
        }
        return all;
    }

    /// A client that was seen at one container may get another container of that name next time.
    private List<String> aboutSharedNames(Subject subject, SeenClients seen) {
        List<String> all = new ArrayList<>();
        Set<ConnectionSummary.End> uncovered = new LinkedHashSet<>(seen.alternatives);
        servers.forEach(
                (other, theirs) -> {
                    if (other.isDefault() || !other.network().equals(subject.network())) {
                        return;
                    }
                    if (theirs.entries.containsAll(seen.entries)) {
                        uncovered.removeAll(theirs.containers);
                    } else if (!Collections.disjoint(theirs.containers, seen.containers)) {
                        all.add(
                                "a container is named both %s and %s, so it admits only what both rules admit. Add the entries of %1$s to the rule for %2$s"
                                        .formatted(subject.name(), other.name()));
                    }
                });
        if (!uncovered.isEmpty()) {
            all.add(
                    "the rule for %s does not cover %s, although they share a name. If clients can end up there, as after `warren promote`, admit the same clients there"
                            .formatted(
                                    subject.name(),
                                    NameList.of(
                                            uncovered.stream()
                                                    .map(ConnectionsCommand::title)
                                                    .distinct()
                                                    .toList(),
                                            NAMES_SHOWN)));
        }
        return all;
    }

    /// One sentence for each client, because a port scan has many refusals.
    private static List<String> aboutRefusals(SeenClients seen) {
        return seen.refused.list().stream()
                .collect(
                        Collectors.groupingBy(
                                it -> ConnectionsCommand.title(it.client()),
                                TreeMap::new,
                                Collectors.mapping(RuleWarnings::destination, Collectors.toList())))
                .entrySet()
                .stream()
                .map(
                        it ->
                                "%s was refused at %s, and stays refused"
                                        .formatted(
                                                it.getKey(),
                                                NameList.of(it.getValue(), NAMES_SHOWN)))
                .toList();
    }

    private static List<String> clients(SeenClients seen, Predicate<ClientReport.Entry> test) {
        return seen.entries.stream()
                .filter(test)
                .map(ClientReport.Entry::client)
                .distinct()
                .sorted()
                .toList();
    }

    /// The rule for another name of a container is not replaced.
    private List<String> aboutRulesInForce(Subject subject, SeenClients seen) {
        List<String> all = new ArrayList<>();
        List<ConnectionSummary.End> replaced = new ArrayList<>();
        for (ConnectionSummary.End each : seen.containers) {
            ContainerRule rule = byAddress.get(each.address());
            List<String> others =
                    rule == null
                            ? List.of()
                            : rule.networkRules().stream()
                                    .filter(
                                            it ->
                                                    !it.equals(SuggestedRules.DEFAULT)
                                                            && !servers.containsKey(
                                                                    new Subject(
                                                                            subject.network(), it)))
                                    .toList();
            others.forEach(
                    it ->
                            all.add(
                                    "the rule for %s stays in force, so the clients of %s must pass both rules"
                                            .formatted(it, subject.name())));
            if (others.isEmpty()) {
                replaced.add(each);
            }
        }
        all.addAll(aboutReplacing(replaced, SuggestedRules.rule(seen.entries)));
        return all;
    }

    /// The rules in force may admit clients that were silent during the watch.
    private List<String> aboutReplacing(Collection<ConnectionSummary.End> containers, String next) {
        return byRule(containers).entrySet().stream()
                .filter(it -> !entries(it.getKey()).equals(entries(next)))
                .map(
                        it ->
                                "this replaces the rule `%s` of %s; check that it has no client that was silent"
                                        .formatted(
                                                it.getKey(),
                                                NameList.of(it.getValue(), NAMES_SHOWN)))
                .toList();
    }

    private static Set<String> entries(String rule) {
        return Stream.of(rule.split(",")).map(String::strip).collect(Collectors.toSet());
    }

    /// The rule for `*` replaces only an earlier rule for `*`.
    private List<String> aboutDefault(Subject subject, SeenClients network) {
        Set<String> covered =
                servers.entrySet().stream()
                        .filter(
                                it ->
                                        it.getKey().network().equals(subject.network())
                                                && !it.getKey().isDefault())
                        .flatMap(it -> it.getValue().containers.stream())
                        .map(ConnectionSummary.End::address)
                        .collect(Collectors.toSet());
        List<ConnectionSummary.End> rest =
                network.containers.stream().filter(it -> !covered.contains(it.address())).toList();
        List<String> all =
                new ArrayList<>(
                        aboutReplacing(
                                rest.stream().filter(it -> !hasOtherRule(it)).toList(), "none"));
        byRule(rest.stream().filter(this::hasOtherRule).toList())
                .forEach(
                        (rule, names) ->
                                all.add(
                                        "the rule `%s` of %s stays in force, although no client was seen"
                                                .formatted(rule, NameList.of(names, NAMES_SHOWN))));
        if (covered.isEmpty()) {
            all.add(
                    "no connection to a named server was seen on network %s, so its rule admits nothing"
                            .formatted(subject.network()));
        }
        return all;
    }

    private boolean hasOtherRule(ConnectionSummary.End container) {
        ContainerRule rule = byAddress.get(container.address());
        return rule != null && !rule.networkRules().equals(List.of(SuggestedRules.DEFAULT));
    }

    /// The names of the containers whose rule admits anything, by the text of that rule.
    private Map<String, Set<String>> byRule(Collection<ConnectionSummary.End> containers) {
        Map<String, Set<String>> all = new TreeMap<>();
        for (ConnectionSummary.End each : containers) {
            ContainerRule rule = byAddress.get(each.address());
            if (rule != null && rule.allow() != null && !rule.allow().equals("none")) {
                all.computeIfAbsent(rule.allow(), _ -> new TreeSet<>())
                        .add(ConnectionsCommand.title(each));
            }
        }
        return all;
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
}
