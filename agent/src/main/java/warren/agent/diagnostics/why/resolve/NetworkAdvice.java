// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Ports;
import warren.agent.machine.device.Device;
import warren.agent.naming.names.Names;
import warren.control.Remedy;
import warren.control.WorkerRights;
import warren.control.text.ShellText;

/// Advises how a client and a server can come to share a network. Pure.
///
/// Following the advice lets only this client reach this server. So a protected container gets a
/// rule on each network that it joins, nobody joins an isolated network that has other members, and
/// a container without external access joins only internal networks. If no existing network meets
/// these conditions, the two ends get a new one.
///
/// @param ports what the client wants to reach
/// @param occupied the networks that have members besides the two ends and their replicas
/// @param internal the networks that are known to give no external access
/// @param named the names of all the cluster's isolated networks
/// @param workers the networks that each worker may use, by its name
public record NetworkAdvice(
        End client,
        End server,
        Ports ports,
        Set<String> occupied,
        Set<String> internal,
        Set<String> named,
        Map<String, List<String>> workers) {
    /// Leaves room for a second name and a number in the 63 characters of a network's name.
    private static final int MAX_NAME_PART = 28;

    /// For a user to replace. As a rule, it admits only a container that is called so.
    private static final String ANY_CLIENT = "CLIENT";

    private static final String OUTSIDE_DOCKER =
            ", with its own engine. A plain namespace needs a second `warren attach --ip SUBNET` with another name and `--ifname`, and clients, rules and `warren why` must use that name for that network";

    public enum Kind {
        CONTAINER,
        /// A container that Docker does not run, such as a namespace from `warren attach`.
        OTHER_CONTAINER,
        DEVICE,
        EXPOSED,
        NODE
    }

    /// @param alias a name that the end needs on a new network besides its own; null for none
    /// @param networks names, or the subnets of networks whose names only an engine knows
    /// @param isProtected whether the end has or may have an access rule, or is on an isolated
    ///     network
    /// @param isConfined whether the end has or may have no external access
    public record End(
            Kind kind,
            String name,
            String node,
            @Nullable String alias,
            List<String> networks,
            boolean isProtected,
            boolean isConfined) {
        boolean isContainer() {
            return kind == Kind.CONTAINER || kind == Kind.OTHER_CONTAINER;
        }
    }

    /// The next step. After a step that creates a network, `warren why` advises the last one.
    public Remedy remedy() {
        if (server.networks.isEmpty()) {
            // On an isolated network, the server could also connect to the client.
            return joinable(server, client)
                    .filter(Names.COMMON_NETWORK::equals)
                    .map(it -> connect(server, it, serverRule()))
                    .orElseGet(this::ownNetwork);
        }
        if (client.kind == Kind.NODE) {
            return testFromContainer();
        }
        if (server.kind == Kind.EXPOSED) {
            return exposeAgain();
        }
        return joinable(client, server).map(this::connectClient).orElseGet(this::ownNetwork);
    }

    /// An exposed machine is on one network for each of its names.
    private Remedy exposeAgain() {
        String network =
                client.networks.isEmpty() ? Names.COMMON_NETWORK : client.networks.getFirst();
        return Remedy.of(
                "on %s, expose the machine under a second name, on %s. Take its address and ports from `warren expose list`, and let %s use the new name"
                        .formatted(
                                server.node,
                                client.networks.isEmpty()
                                        ? "a network that " + client.name + " then joins"
                                        : "a network of " + client.name,
                                client.name),
                "warren expose add %s-%s ADDRESS --ports PORTS --network %s --allow %s"
                        .formatted(
                                namePart(server.name),
                                namePart(network),
                                ShellText.quote(network),
                                ShellText.quote(serverRule())));
    }

    /// A network of `peer` that `end` can join without opening anything else. On the default
    /// network, an isolated end would reach every container that has no rule.
    private Optional<String> joinable(End end, End peer) {
        return suitable(end, peer)
                .filter(it -> mayUse(end, it))
                .min(Comparator.comparing(it -> !it.equals(Names.COMMON_NETWORK)));
    }

    /// The networks that would be [#joinable] if `end` were on an admin.
    private Stream<String> suitable(End end, End peer) {
        boolean mayJoinCommon = end.networks.isEmpty() && (end.isContainer() || !end.isProtected);
        return peer.networks.stream()
                .filter(
                        it ->
                                it.equals(Names.COMMON_NETWORK)
                                        ? mayJoinCommon
                                        : !occupied.contains(it))
                .filter(it -> !end.isConfined || internal.contains(it));
    }

    private boolean mayUse(End end, String network) {
        List<String> listed = workers.get(end.node);
        return listed == null || listed.contains(network);
    }

    private Remedy connectClient(String network) {
        return client.kind == Kind.DEVICE
                ? Remedy.of(
                        "remove the device on %s, and add it again with `%s` and its other options, such as `--ttl`. If it has `--reach`, also list %s there"
                                .formatted(
                                        client.node,
                                        networkOptions(client, network),
                                        Connection.reachEntry(server.name, network, ports)))
                : connect(client, network, client.isProtected ? "none" : null);
    }

    /// The options that add a network to those of a device.
    private static String networkOptions(End device, String added) {
        return Device.networkOptions(Stream.concat(device.networks.stream(), Stream.of(added)));
    }

    private static Remedy connect(End end, String network, @Nullable String rule) {
        String step = step(end, network, rule);
        return end.kind == Kind.OTHER_CONTAINER
                ? Remedy.of(step + OUTSIDE_DOCKER)
                : Remedy.of(step + ", for example in Docker", connectCommand(end, network, rule));
    }

    private static String step(End end, String network, @Nullable String rule) {
        return "add %s on %s to the network %s%s"
                .formatted(
                        end.name,
                        end.node,
                        network,
                        rule == null ? "" : " with the access rule \"" + rule + "\"");
    }

    private static String connectCommand(End end, String network, @Nullable String rule) {
        return "docker network connect %s%s%s %s"
                .formatted(
                        end.alias == null ? "" : "--alias " + ShellText.quote(end.alias) + " ",
                        rule == null
                                ? ""
                                : "--driver-opt "
                                        + AccessRule.OPTION
                                        + "="
                                        + ShellText.quote(rule)
                                        + " ",
                        network.contains("/") ? "NETWORK" : ShellText.quote(network),
                        ShellText.quote(end.name));
    }

    private Remedy ownNetwork() {
        if (client.kind == Kind.NODE) {
            return testFromContainer();
        }
        if (server.kind == Kind.NODE) {
            return Remedy.of(
                    "run the server in a container, because %s would lose its isolation on the default network"
                            .formatted(client.name));
        }
        String network = unusedName();
        String create = "warren network create --internal " + network;
        String advice =
                "give %s and %s a network of their own: ".formatted(client.name, server.name);
        List<String> limited =
                Stream.of(client, server)
                        .filter(it -> !mayUse(it, network))
                        .map(End::node)
                        .distinct()
                        .toList();
        if (!limited.isEmpty()) {
            // Not the default network, which would let the worker reach all its containers.
            return suitable(client, server)
                    .filter(it -> named.contains(it) && !it.equals(Names.COMMON_NETWORK))
                    .findFirst()
                    .map(
                            it ->
                                    Remedy.of(
                                            "%s could join the network %s. %s"
                                                    .formatted(
                                                            client.name,
                                                            it,
                                                            inviteAgain(client.node, it))))
                    .orElseGet(
                            () ->
                                    Remedy.of(
                                            advice
                                                    + "run this on an admin. "
                                                    + inviteAgain(
                                                            String.join(" and ", limited), network),
                                            create));
        }
        if (server.kind == Kind.OTHER_CONTAINER) {
            return Remedy.of(
                    advice
                            + "run this, "
                            + step(server, network, serverRule())
                            + OUTSIDE_DOCKER
                            + ". Then repeat `warren why`",
                    create);
        }
        if (workers.containsKey(server.node)
                && server.kind == Kind.CONTAINER) { // the network exists
            return connect(server, network, serverRule());
        }
        return server.kind == Kind.DEVICE
                ? Remedy.of(
                        advice
                                + "run this on %s, add the device again with `%s` and its other options, such as `--reach` and `--ttl`, and repeat `warren why`"
                                        .formatted(server.node, networkOptions(server, network)),
                        create)
                : Remedy.of(
                        advice
                                + "run this on %s, and repeat `warren why` for the last step"
                                        .formatted(server.node),
                        create + " && " + connectCommand(server, network, serverRule()));
    }

    private static String inviteAgain(String worker, String network) {
        return "A worker may use only the networks of its invitation, so %s. Then repeat `warren why`"
                .formatted(WorkerRights.howToChange(worker, "`--network " + network + "` added"));
    }

    private Remedy testFromContainer() {
        return Remedy.of(
                "test from the container that is meant to connect to " + server.name,
                "warren why CONTAINER " + ShellText.quote(server.name));
    }

    /// Admits only the client. A rule can name neither a node nor an address.
    private String serverRule() {
        boolean hasName = client.kind != Kind.NODE && TargetResolver.parse(client.name) == null;
        return (hasName ? client.name : ANY_CLIENT) + Connection.portSuffix(ports);
    }

    /// A new network's name, or that of the network which an earlier step has created.
    private String unusedName() {
        String base = namePart(client.name) + "-" + namePart(server.name);
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> number == 1 ? base : base + "-" + number)
                .filter(
                        it ->
                                named.stream().noneMatch(it::equalsIgnoreCase)
                                        || (internal.contains(it)
                                                && !occupied.contains(it)
                                                && !client.networks.contains(it)))
                .findFirst()
                .orElseThrow();
    }

    private static String namePart(String text) {
        String name = text.toLowerCase(Locale.ROOT);
        String part =
                name.substring(0, Math.min(name.length(), MAX_NAME_PART))
                        .replaceAll("[^a-z0-9]+", "-")
                        .replaceAll("^-|-$", "");
        return part.isEmpty() ? "net" : part;
    }
}
