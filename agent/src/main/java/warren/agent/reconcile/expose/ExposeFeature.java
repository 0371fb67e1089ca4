// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AddressPool;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.membership.feature.Registry;
import warren.agent.naming.access.NetworkChoice;
import warren.cluster.node.ContainerNetwork;
import warren.control.ClusterContainer;
import warren.control.Diagnosis;
import warren.control.ExposeRequest;
import warren.control.ExposedRef;
import warren.control.ExposedStatus;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpAddress;

/// Implements `warren expose`. Thread-safe. Changes are serialized, so that the checks on a new
/// machine still hold when the machine is saved.
public record ExposeFeature(
        NodeCore core,
        ExposeStep step,
        NetworkChoice choice,
        AddressPool addresses,
        ReconcileLoop reconciler)
        implements Feature {
    /// Each machine costs a namespace and a process.
    private static final int MAX = 256;

    @Override
    public void register(Registry registry) {
        registry.addRoute(
                Routes.EXPOSED, _ -> all().stream().map(it -> status(it, List.of())).toList());
        registry.addRoute(Routes.ADD_EXPOSED, this::add);
        registry.addRoute(Routes.REMOVE_EXPOSED, request -> remove(request, true).get());
        registry.addRoute(Routes.REMOVE_EXPOSED_IF_NEEDED, request -> remove(request, false));
        registry.addFindings(Check.CONTAINERS, step::problems);
    }

    private List<ExposedMachine> all() {
        return core.map().get().local().exposed();
    }

    private @Nullable ExposedMachine find(String name) {
        return all().stream()
                .filter(it -> it.name().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /// Idempotent. A failed request changes nothing.
    private synchronized Outcome<ExposedStatus> add(ExposeRequest request) throws IOException {
        core.rejoiner().requireMember();
        String name = ExposeRequests.name(request.name());
        IpAddress target =
                ExposeRequests.target(
                        request, core.map().get().own().name(), core.cluster().network().prefix());
        List<Ports> ports = ExposeRequests.ports(request);
        AccessRule rule = AccessRule.ofRequest(request.allow());
        choice.awaitFirstSync();
        ContainerNetwork network = choice.parse(request.network());
        Function<IpAddress, ExposedMachine> wanted =
                address ->
                        new ExposedMachine(
                                name, target, ports, address, choice.names().title(network), rule);
        ExposedMachine existing = find(name);
        if (existing != null && !existing.equals(wanted.apply(existing.address()))) {
            throw Diagnosis.of("this node already exposes " + name + " with other options")
                    .fix("remove it first", "warren expose remove " + name)
                    .fix(
                            "to change only its clients, give it a rule",
                            "warren access set %s RULE --network %s"
                                    .formatted(name, existing.network()))
                    .refusal();
        }
        Diagnosis failure = step.failure(name);
        if (failure != null) {
            throw failure.refusal();
        }
        ExposedMachine machine = existing == null ? create(name, network, wanted) : existing;
        return new Outcome<>(status(machine, warnings(machine, network)), existing == null);
    }

    private ExposedMachine create(
            String name, ContainerNetwork network, Function<IpAddress, ExposedMachine> wanted)
            throws IOException {
        choice.requireUnused(name, network);
        if (all().size() >= MAX) {
            throw RefusedException.of(
                    "this node exposes " + MAX + " machines, the most it can",
                    "remove one, or add this one on another node");
        }
        if (core.filter().missing().contains(NftFeature.MASQUERADE)) {
            throw RefusedException.of(
                    "this kernel has no NAT, which exposed machines need",
                    "add the machine on another node");
        }
        try {
            ExposedMachine machine =
                    wanted.apply(addresses.reserve(ExposedMachine.key(name), network.wish(null)));
            reconciler.run(() -> connect(machine));
            return machine;
        } catch (IOException e) {
            try {
                disconnect(name);
            } catch (IOException late) {
                e.addSuppressed(late);
            }
            throw e;
        }
    }

    /// Runs on the reconcile loop.
    private void connect(ExposedMachine machine) throws IOException {
        step.add(machine);
        reconciler.passNow();
        Diagnosis problem = reconciler.obstacle(step.failure(machine.name()));
        if (problem != null) {
            throw RefusedException.of("cannot expose the machine: " + problem.cause(), null);
        }
    }

    private void disconnect(String name) throws IOException {
        reconciler.runEvenIfLate(
                () -> {
                    step.remove(name);
                    reconciler.passNow();
                });
    }

    private List<String> warnings(ExposedMachine machine, ContainerNetwork network) {
        List<String> all = new ArrayList<>();
        Container forwarder = core.map().get().container(machine.address());
        Optional<Ports> tcp =
                machine.ports().stream()
                        .filter(it -> it.protocols().contains(Ports.Protocol.TCP))
                        .findFirst();
        if (forwarder != null && tcp.isPresent()) {
            Stream.ofNullable(
                            new TargetProbe(core.host())
                                    .test(machine, forwarder, tcp.get().first()))
                    .forEach(it -> all.add(it.summary() + " over TCP"));
        }
        AccessRule own = machine.rule();
        if (own != null) {
            all.addAll(choice.warnings(own, List.of(network)));
            if (forwarder != null
                    && !core.map().get().local().protection(forwarder).networkRules().isEmpty()) {
                all.add(
                        "the network's rule for "
                                + machine.name()
                                + " replaces --allow; see `warren access list`");
            }
        }
        return all;
    }

    /// @param strict whether to refuse if there is no such machine
    private synchronized Outcome<ExposedStatus> remove(ExposedRef request, boolean strict)
            throws IOException {
        ExposedMachine machine = find(request.name());
        if (machine != null) {
            disconnect(machine.name());
            return Outcome.changed(status(machine, List.of()));
        }
        for (ClusterContainer listed : choice.onOtherNodes(request.name())) {
            if (listed.kind() == ClusterContainer.Kind.EXPOSED) {
                throw RefusedException.of(
                        "node %s exposes %s".formatted(listed.node(), listed.name()),
                        "run the command there");
            }
        }
        if (strict) {
            throw RefusedException.of(
                    "this node exposes no machine with that name", "see `warren expose list`");
        }
        return Outcome.unchanged(null);
    }

    private static ExposedStatus status(ExposedMachine machine, List<String> warnings) {
        return new ExposedStatus(
                machine.name(),
                machine.address().toString(),
                machine.network(),
                machine.target().toString(),
                machine.portsText(),
                Objects.toString(machine.rule(), null),
                warnings);
    }
}
