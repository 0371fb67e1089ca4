// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.control.text.ShellText;
import warren.net.IpAddress;

/// What `status` says about access rules that do not work as written. Confined to the reconcile
/// loop, except for [#current].
final class AccessFindings {
    private static final int NAMES_SHOWN = 3;

    /// An exchange takes milliseconds, and an agent's restart a few seconds.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private Map<Diagnosis, Long> foundNanos = Map.of();
    private volatile List<Diagnosis> current = List.of();

    /// The findings that have lasted for a few seconds.
    List<Diagnosis> current() {
        return current;
    }

    void update(NetworkMap map, GrantSurvey survey, AccessControl access, long nowNanos) {
        Map<Diagnosis, Long> since = new LinkedHashMap<>();
        find(map, survey, access)
                .forEach(it -> since.put(it, foundNanos.getOrDefault(it, nowNanos)));
        foundNanos = since;
        current =
                since.entrySet().stream()
                        .filter(it -> nowNanos - it.getValue() >= REPORT_NANOS)
                        .map(Map.Entry::getKey)
                        .toList();
    }

    private static List<Diagnosis> find(NetworkMap map, GrantSurvey survey, AccessControl access) {
        List<Diagnosis> found = new ArrayList<>();
        for (var wanted : survey.listed().entrySet()) {
            Set<NamedAddress> admitted = access.held.session(wanted.getKey()).admitted();
            Set<Client> missing =
                    wanted.getValue().stream()
                            .filter(it -> !admitted.contains(it))
                            .map(it -> Client.of(it, map.cluster().network()))
                            .collect(Collectors.toSet());
            Member issuer = map.member(wanted.getKey());
            if (!missing.isEmpty() && issuer != null && !map.presence(issuer.id()).hasVanished()) {
                String refusal = refusal(missing, survey.targets());
                found.add(unconfirmed(refusal, issuer.record().name()));
            }
        }
        survey.nodeNames().forEach(it -> found.add(namesNode(it, survey.targets())));
        List<String> closed =
                access.inForce().overLimit().stream()
                        .flatMap(it -> Stream.ofNullable(map.restricted(it)))
                        .map(Restricted::title)
                        .sorted()
                        .toList();
        if (!closed.isEmpty()) {
            found.add(overLimit(closed));
        }
        if (!access.issued.refused().isEmpty()) {
            found.add(
                    tooManyGrants(
                            access.issued.refused().stream().map(map::name).sorted().toList()));
        }
        List<IpAddress> quarantined = access.inForce().filters().quarantined();
        for (var holder : survey.stale().entrySet()) {
            holder.getValue().stream()
                    .filter(it -> quarantined.contains(it.address()))
                    .forEach(it -> found.add(quarantined(map, it, holder.getKey())));
        }
        return found;
    }

    static Diagnosis stillGranted(NamedAddress grant, String holder) {
        return Diagnosis.of(
                        "an access rule on node %s still admits %s as %s"
                                .formatted(holder, grant.address(), grant.name()))
                .fix(
                        "use another address, reconnect that node's agent, or run `warren forget "
                                + ShellText.quote(holder)
                                + "` if it is gone");
    }

    private static Diagnosis quarantined(NetworkMap map, NamedAddress grant, NodeId holder) {
        Container container = map.container(grant.address());
        String name = container == null ? grant.address().toString() : container.title();
        return quarantined(
                name,
                grant,
                map.name(holder),
                map.isOtherWorker(holder) ? "workers" : "other nodes");
    }

    static Diagnosis quarantined(
            String container, NamedAddress grant, String holder, String closed) {
        return ProblemCode.ADDRESS_QUARANTINED
                .of(container + " cannot send to " + closed)
                .because(stillGranted(grant, holder).summary())
                .fix("start or reconnect the agent on " + holder)
                .fix("give " + container + " another address in the same subnet")
                .fix(
                        "if " + holder + " is permanently gone, forget it on an admin",
                        "warren forget " + ShellText.quote(holder));
    }

    /// @param node the node of the refused clients
    static Diagnosis unconfirmed(String refusal, String node) {
        return ProblemCode.RULE_INCOMPLETE
                .of(refusal + " on node " + node)
                .because("the agent on " + node + " has not confirmed the address")
                .fix("check the agent on " + node, "warren status");
    }

    static Diagnosis overLimit(List<String> containers) {
        return ProblemCode.RULE_INCOMPLETE
                .of(
                        "this node's access rules are too large, so no client can reach "
                                + NameList.of(containers, NAMES_SHOWN))
                .because(
                        "the rules of one node may have %d entries and clients in total"
                                .formatted(RuleCompiler.LIMIT))
                .fix(
                        "list fewer names in the rules, or move some protected containers to another node");
    }

    /// @param holders the nodes with the rules
    static Diagnosis tooManyGrants(List<String> holders) {
        return ProblemCode.RULE_INCOMPLETE
                .of(
                        "access rules on "
                                + NameList.of(holders, NAMES_SHOWN)
                                + " refuse some of this node's containers")
                .because(
                        "a node confirms at most %d pairs of a container's name and a node that admits it"
                                .formatted(IssuedGrants.MAX_GRANTS))
                .fix("move some of the listed containers to another node");
    }

    static Diagnosis namesNode(Client client, Map<Client, Set<String>> targets) {
        return ProblemCode.RULE_INCOMPLETE
                .of(refusal(Set.of(client), targets) + ", which is a node")
                .fix("list only containers and devices in the rule");
    }

    /// @param targets see [GrantSurvey#targets]
    static String refusal(Set<Client> clients, Map<Client, Set<String>> targets) {
        List<String> containers =
                clients.stream()
                        .flatMap(it -> targets.getOrDefault(it, Set.of()).stream())
                        .distinct()
                        .toList();
        List<String> names = clients.stream().map(Client::key).distinct().toList();
        return "the access rule of %s lists but refuses %s"
                .formatted(NameList.of(containers, NAMES_SHOWN), NameList.of(names, NAMES_SHOWN));
    }
}
