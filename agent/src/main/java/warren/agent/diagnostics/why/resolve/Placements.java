// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.control.Placement;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.text.NameList;
import warren.control.text.NameText;
import warren.control.text.ShellText;

/// Finds containers that Warren has not attached, such as sidecars. Gossip does not carry their
/// names, so their nodes are asked. Thread-safe.
///
/// @param local describes a container on this node, and may block
public record Placements(
        DiagnosticClient client, TargetResolver targets, Function<String, Placement> local) {
    /// Limits the requests that a misspelt name causes in a large cluster.
    private static final int MAX_ASKED = 64;

    /// See [Request.Locate].
    public Placement handle(String name) {
        AsyncResult<Placement> found = client.async(() -> local.apply(name));
        AsyncResult.await(client.host(), List.of(found), DiagnosticClient.REQUEST_TIMEOUT);
        return Objects.requireNonNullElse(found.value(), Placement.NONE);
    }

    /// What the nodes know about the containers with one name.
    ///
    /// @param owners the containers and nodes whose networks those containers use
    /// @param unusable why the remaining containers cannot be tested, the likeliest to matter first
    public record Found(List<Target> owners, List<Diagnosis> unusable) {
        public static final Found NOTHING = new Found(List.of(), List.of());

        /// Replaces the refusal of an unknown name, if more is known about that name.
        public RefusedException explain(RefusedException unknown) {
            if (!owners.isEmpty() || unusable.isEmpty()) {
                return unknown;
            }
            Diagnosis first = unusable.getFirst();
            List<String> others = unusable.stream().skip(1).map(Diagnosis::summary).toList();
            return (others.isEmpty() ? first : first.because(NameList.of(others, 3))).refusal();
        }
    }

    /// @param connect advises how to connect a container that is on no Warren network
    public Found find(String name, Function<NetworkAdvice.End, Remedy> connect)
            throws RefusedException {
        List<Target> owners = new ArrayList<>();
        List<Diagnosis> unusable = new ArrayList<>();
        for (Map.Entry<Target, Placement> each : ranked(askAll(name), name)) {
            Placement placement = each.getValue();
            if (placement.kind() != Placement.Kind.UNKNOWN || placement.state() != null) {
                List<Target> found = owners(placement, each.getKey());
                owners.addAll(found);
                if (found.isEmpty()) {
                    unusable.add(
                            unusable(
                                    name,
                                    placement,
                                    each.getKey().name(),
                                    hasRule(placement),
                                    connect));
                }
            }
        }
        return new Found(owners, unusable);
    }

    /// The replies of the nodes, the likeliest to matter first. If a container with the name has
    /// exited, running containers that may belong to another project are left out.
    static <N> List<Map.Entry<N, Placement>> ranked(Map<N, Placement> replies, String name) {
        boolean anyExited = replies.values().stream().anyMatch(Placement::hasExited);
        return replies.entrySet().stream()
                .filter(it -> !anyExited || !it.getValue().mayBeUnrelated(name))
                .sorted(Comparator.comparing(it -> state(it.getValue())))
                .toList();
    }

    private List<Target> owners(Placement placement, Target node) throws RefusedException {
        if (placement.state() == Placement.State.PAUSED) {
            return List.of(); // a test of its owner would succeed
        }
        if (placement.kind() == Placement.Kind.HOST) {
            return List.of(node);
        }
        String owner = placement.owner();
        return owner == null
                ? List.of()
                : targets.find(owner).stream()
                        .filter(
                                it ->
                                        !it.isNode()
                                                && targets.nodeId(it).equals(targets.nodeId(node)))
                        .toList();
    }

    private boolean hasRule(Placement placement) throws RefusedException {
        String name = placement.name();
        return name != null
                && targets.find(name).stream().anyMatch(new NetworkSurvey(targets)::hasRule);
    }

    private static Placement.State state(Placement placement) {
        return Objects.requireNonNullElse(placement.state(), Placement.State.UNKNOWN);
    }

    private Map<Target, Placement> askAll(String name) {
        Map<Target, Placement> found = new LinkedHashMap<>();
        found.put(targets.node(null), handle(name));
        List<Member> asked = client.connected().stream().limit(MAX_ASKED).toList();
        for (var response :
                client.requestAll(
                        asked, new Request.Locate(name), DiagnosticClient.REQUEST_TIMEOUT)) {
            found.put(targets.node(response.sender()), response.body());
        }
        return found;
    }

    /// @param hasRule whether the container is attached, and has an access rule
    static Diagnosis unusable(
            String wanted,
            Placement placement,
            String node,
            boolean hasRule,
            Function<NetworkAdvice.End, Remedy> connect) {
        String name = Objects.requireNonNullElse(placement.name(), wanted);
        String service = NameText.plain(wanted);
        String quoted = ShellText.quote(name);
        String owner = Objects.requireNonNullElse(placement.owner(), name);
        Remedy readLog = Remedy.of("read its log on " + node, "docker logs " + quoted);
        Diagnosis unattached =
                Diagnosis.of(name + " runs on " + node + ", but is on no Warren network");
        if (placement.owner() != null) {
            unattached = unattached.because(name + " is a sidecar of " + owner);
        }
        return switch (state(placement)) {
            case RESTARTING ->
                    Diagnosis.of(name + " keeps restarting on " + node)
                            .because("it has exited, and Docker is waiting to start it again")
                            .fix(readLog);
            case STOPPED ->
                    Diagnosis.of(name + " is stopped on " + node)
                            .fix("start it on " + node, "docker start " + quoted)
                            .fix(readLog);
            case STRANDED ->
                    Diagnosis.of(name + " on " + node + " has lost its Warren network")
                            .because(
                                    "that node has left a cluster since the container was connected")
                            .fix("connect it again on " + node, "warren docker enable");
            case PAUSED -> Diagnosis.of(name + " is paused on " + node).fix(unpause(name, node));
            case ORPHANED ->
                    unattached
                            .because(
                                    name
                                            + " is a sidecar whose main container has stopped or restarted")
                            .fix(
                                    "once the main container runs, restart the sidecar on " + node,
                                    "docker restart " + quoted)
                            .fix("if the main container was replaced, recreate " + name);
            case NETWORKING_OFF ->
                    unattached.fix(
                            "recreate "
                                    + owner
                                    + " on a Warren network, without `network_mode: none`");
            case RUNNING ->
                    unattached
                            .fix(
                                    connect(
                                            owner,
                                            placement.mayBeUnrelated(wanted) ? service : null,
                                            node,
                                            placement,
                                            connect))
                            .fix(
                                    "in Compose, add that network to the service's `networks`, with that rule in its `driver_opts`, and recreate the service");
            case ALIAS_MISSING ->
                    Diagnosis.of(name + " runs on " + node + ", but lacks the name " + service)
                            .because(
                                    "`docker network connect` gives a container the name of its service only with `--alias`")
                            .fix(recreate(service, node, hasRule));
            case UNKNOWN ->
                    unattached.fix(
                            "check the state and the networks of " + owner + " on " + node,
                            "docker inspect " + ShellText.quote(owner));
        };
    }

    /// The container counts as protected, because it may have been disconnected from a network on
    /// which it had a rule.
    ///
    /// @param alias the name that the container must get; null if it has that name already
    private static Remedy connect(
            String container,
            @Nullable String alias,
            String node,
            Placement placement,
            Function<NetworkAdvice.End, Remedy> connect) {
        boolean isConfined = !Boolean.TRUE.equals(placement.external());
        Remedy remedy =
                connect.apply(
                        new NetworkAdvice.End(
                                NetworkAdvice.Kind.CONTAINER,
                                container,
                                node,
                                alias,
                                List.of(),
                                /* isProtected= */ true,
                                isConfined));
        return alias == null
                ? remedy
                : new Remedy(
                        "if you mean this container by " + alias + ", " + remedy.text(),
                        remedy.command(),
                        false);
    }

    /// A new container lacks the rule that `docker network connect` gave to its predecessor.
    private static Remedy recreate(String service, String node, boolean hasRule) {
        return hasRule
                ? Remedy.of(
                        "add the network to the service's `networks`, copy the container's access rule into its `driver_opts`, and only then recreate the service. This command shows the rule",
                        "warren containers")
                : Remedy.of(
                        "add the network to the service's `networks`, and run this in the project's directory on "
                                + node,
                        "docker compose up --detach --no-deps --force-recreate "
                                + ShellText.quote(service));
    }

    /// Tells the user why the report is about `owner`.
    public static String note(String name, Target owner) {
        return owner.isNode()
                ? name + " uses the network of its host, and has no name of its own in DNS"
                : name + " is a sidecar of " + owner.name() + ", and has no name of its own in DNS";
    }

    public static Remedy unpause(String container, String node) {
        return Remedy.of(
                "resume " + container + " on " + node,
                "docker unpause " + ShellText.quote(container));
    }
}
