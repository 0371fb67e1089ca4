// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import warren.control.AgentClient;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.NewDevice;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.TrustRequest;
import warren.lab.AgentCalls;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.WarrenNode;

/// Performs the steps that an administrator would, on real nodes.
record Operator(Testbed testbed) {

    /// @param world the state before the step
    void perform(World world, Step step) {
        if (step.verb() == Step.Verb.NODE) {
            join(world, world.after(step).node(step.node()));
            return;
        }
        WarrenNode node = testbed.node(step.node());
        switch (step.verb()) {
            case ATTACH -> startContainer(world.after(step).workload(step.subject()));
            case DETACH -> new ContainerRuntime(node).detach(world.workload(step.subject()));
            case ADD_DEVICE -> addDevice(world.after(step).workload(step.subject()));
            case REMOVE_DEVICE ->
                    node.ask(agent -> agent.removeDevice(new DeviceRef(step.subject())));
            case TRUST, DISTRUST ->
                    node.ask(
                            agent ->
                                    agent.trust(
                                            new TrustRequest(
                                                    Testbed.PUBLIC_LAN,
                                                    step.verb() == Step.Verb.DISTRUST)));
            case ROTATE_KEY -> node.ask(AgentCalls::rotateKey);
            case ROTATE_SECRET -> node.ask(AgentCalls::rotate);
            case RESTART -> {
                node.stopAgent("TERM");
                node.startAgent();
            }
            case REBOOT -> {
                powerCycle(world, step.node());
                node.startAgent();
            }
            case UPGRADE -> node.upgrade(Testbed.launcher(world.tested()));
            case EVICT -> evict(world, node, step.subject());
            case LEAVE -> node.ask(agent -> agent.leave(new LeaveRequest(true)));
            default -> throw new IllegalStateException("not an operation: " + step);
        }
    }

    private void join(World world, Node model) {
        WarrenNode node = testbed.install(model).node();
        if (world.nodes().isEmpty()) {
            node.init();
        } else if (model.isEphemeral()) {
            joinAsEphemeral(node, model);
        } else {
            node.joinByInvitation(testbed.sites().getFirst().node());
        }
        if (model.isEntryPoint()) {
            node.awaitListener(443);
        }
    }

    private void joinAsEphemeral(WarrenNode node, Node model) {
        node.startAgent();
        String invitation = testbed.sites().getFirst().node().invitation();
        var request =
                new JoinRequest(
                        invitation,
                        model.name(),
                        List.of(),
                        false,
                        null,
                        (long) model.forgetAfter());
        var agent = new AgentClient(node.machine().file(AgentClient.SOCKET.toString()));
        node.ask(_ -> agent.call(Routes.JOIN_EPHEMERAL, request));
    }

    /// Reboots a machine without starting its agent.
    void powerCycle(World world, String node) {
        if (world.isGateway(node)) {
            // Let devices become idle. A device with unanswered data reconnects by itself.
            Pause.of(Duration.ofSeconds(15));
        }
        testbed.site(node).machine().reboot();
        new Filters(testbed).restore(world, node);
    }

    private void startContainer(Workload container) {
        Machine machine = testbed.site(container.node()).machine();
        machine.sh("ip netns add %1$s; ip -n %1$s link set lo up".formatted(container.name()));

        testbed.startApplication(
                container.name(),
                machine.file("/run/netns/" + container.name()),
                new ContainerRuntime(testbed.node(container.node())).attach(container),
                "169.254.1.1");
    }

    /// The documented remedy for routes that were lost inside a container.
    void reattach(Workload container) {
        var runtime = new ContainerRuntime(testbed.node(container.node()));
        runtime.detach(container);
        testbed.application(container).moveTo(runtime.attach(container));
    }

    private void addDevice(Workload device) {
        String network = device.networks().getFirst();
        Site gateway = testbed.site(device.node());
        var request =
                new DeviceRequest(
                        device.name(), Testbed.SUBNETS.get(network), null, null, false, null);
        NewDevice added = gateway.node().ask(agent -> agent.addDevice(request));
        Laptop laptop = testbed.laptop(device.name());
        laptop.up(added.configuration());
        String resolver =
                laptop.machine()
                        .sh("awk '/^nameserver/ { print $2; exit }' /etc/resolv.conf")
                        .strip();
        testbed.startApplication(
                device.name(),
                laptop.machine().network(),
                Map.of(network, ContainerRuntime.withoutLength(added.device().address())),
                resolver);
    }

    /// Waits until every member has acted, because from then on the node's traffic is forbidden.
    private void evict(World world, WarrenNode issuer, String evicted) {
        String key = testbed.node(evicted).ask(AgentCalls::status).node().publicKey();
        issuer.ask(agent -> agent.evict(new NodeRequest(evicted)));
        for (Node member : world.nodes()) {
            WarrenNode node = testbed.node(member.name());
            node.await(
                    "its tunnel drops " + evicted,
                    _ -> !node.machine().sh("wg show all peers").contains(key));
        }
        Pause.of(Duration.ofSeconds(2)); // routes and the fast path follow the tunnel
    }

    /// Restarts the agent with a changed setting. The agent must refuse colliding ports, after
    /// which the previous file is restored.
    List<Violation> set(World world, Step step) {
        Site site = testbed.site(step.node());
        Node changed = world.node(step.node()).with(step.options());
        site.node().stopAgent("TERM");
        boolean accepted = !changed.collision().isEmpty() && !refuses(site, changed);
        site.configure(world.after(step).node(step.node()));
        site.node().startAgent();
        return accepted
                ? List.of(
                        new Violation(
                                Violation.Rule.BAD_SETTINGS_ACCEPTED,
                                "the agent did not refuse and name " + changed.collision()))
                : List.of();
    }

    private static boolean refuses(Site site, Node colliding) {
        WarrenNode node = site.node();
        int logged = node.log().length();
        site.configure(colliding);
        node.launchAgent();
        node.await(
                "its agent answers or exits",
                agent -> !node.agent().isAlive() || agent.status() != null);
        if (node.agent().isAlive()) {
            node.stopAgent("TERM");
            return false;
        }
        return List.of(node.log().substring(logged).split("[^a-z-]+", -1))
                .containsAll(colliding.collision());
    }
}
