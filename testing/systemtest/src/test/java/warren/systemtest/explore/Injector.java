// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import warren.lab.Await;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;

/// Injects faults into real nodes, and repairs them.
final class Injector implements AutoCloseable {
    private final Testbed testbed;
    private final Operator operator;
    private final Filters filters;
    private final Map<List<String>, Runnable> repairs = new HashMap<>();

    /// What closing the machines does not undo: our own sockets, and a suspended `nsenter`.
    private final Set<Runnable> cleanups = ConcurrentHashMap.newKeySet();
    private final Thread atExit = new Thread(() -> cleanups.forEach(Runnable::run));

    Injector(Testbed testbed, Operator operator) {
        this.testbed = testbed;
        this.operator = operator;
        filters = new Filters(testbed);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    void inject(World world, Step fault) {
        Site site = testbed.site(fault.node());
        List<String> key = List.of(fault.node(), fault.subject());
        switch (fault.fault().group) {
            case FILTER -> {
                filters.install(world, fault);
                repairs.put(key, () -> filters.remove(fault));
            }
            case DELAY -> {
                site.lan().delay(site.host(), fault.delay());
                testbed.expectRoundTrip(world.after(fault).longestRoundTrip());
                repairs.put(
                        key,
                        () -> {
                            site.lan().delay(site.host(), Duration.ZERO);
                            testbed.expectRoundTrip(Duration.ZERO);
                        });
            }
            case PORT -> repairs.put(key, takePort(world, site, fault));
            case PROCESS -> repairs.put(key, stopProcess(world, site, fault));
            case LINK -> repairs.put(key, breakLink(world, site, fault));
            case MOMENTARY -> damage(world, site.machine(), fault);
        }
    }

    void repair(Step step) {
        Runnable repair = repairs.remove(List.of(step.node(), step.subject()));
        cleanups.remove(repair);
        repair.run();
    }

    private Runnable takePort(World world, Site site, Step fault) {
        operator.powerCycle(world, fault.node());
        Closeable socket;
        try (NetworkNamespace namespace = NetworkNamespace.open(site.machine().network())) {
            socket = namespace.run(() -> bind(world.node(fault.node()), fault));
        } catch (IOException e) {
            throw new LabException(fault + ": " + e.getMessage(), e);
        }
        Runnable release =
                () -> {
                    try {
                        socket.close();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        cleanups.add(release);
        site.node().startAgent();
        return release;
    }

    private static Closeable bind(Node node, Step fault) throws IOException {
        return switch (fault.fault()) {
            case TAKE_TUNNEL_PORT -> new DatagramSocket(Integer.parseInt(node.setting("port")));
            case TAKE_DEVICE_PORT ->
                    new DatagramSocket(Integer.parseInt(node.setting("device-port")));
            case TAKE_RELAY_PORT -> new DatagramSocket(51822);
            case TAKE_VXLAN_PORT -> new DatagramSocket(4789);
            case TAKE_DNS_PORT -> new DatagramSocket(53);
            case TAKE_JOIN_PORT -> new ServerSocket(51821);
            case TAKE_HTTPS_PORT -> new ServerSocket(443);
            default -> throw new IllegalStateException("not a port: " + fault);
        };
    }

    private Runnable stopProcess(World world, Site site, Step fault) {
        WarrenNode node = site.node();
        switch (fault.fault()) {
            case POWER_OFF -> {
                site.lan().cable(site.host(), false);
                operator.powerCycle(world, fault.node());
                return () -> {
                    site.lan().cable(site.host(), true);
                    node.startAgent();
                };
            }
            case KILL_AGENT -> {
                node.stopAgent("KILL");
                return node::startAgent;
            }
            case FREEZE_AGENT -> {
                Runnable resume = node.agent()::resume;
                cleanups.add(resume);
                node.agent().suspend();
                return resume;
            }
            default -> {
                List<String> frozen = processes(site.machine(), fault);
                signal(site.machine(), "STOP", frozen);
                return () -> signal(site.machine(), "CONT", frozen);
            }
        }
    }

    private Runnable breakLink(World world, Site site, Step fault) {
        if (fault.fault() == FaultKind.UPLINK_DOWN) {
            site.machine()
                    .sh("sysctl -qw net.ipv6.conf.eth0.keep_addr_on_down=1; ip link set eth0 down");
            return () -> {
                site.machine().sh("ip link set eth0 up");
                site.addDefaultRoute();
            };
        }
        changeInterface(
                site.machine(),
                fault,
                fault.fault() == FaultKind.CONTAINER_LINK_DOWN
                        ? "link set eth0 down"
                        : "route flush dev eth0");
        return () -> operator.reattach(world.workload(fault.option("container", "")));
    }

    private void damage(World world, Machine machine, Step fault) {
        // Only the tunnel always exists, and even it may be restarting.
        String eachLink =
                "for link in "
                        + world.node(fault.node()).setting("interface")
                        + " wrvx wrdev; do ip link %s || ! ip link show $link; done";
        switch (fault.fault()) {
            case LOSE_LINKS -> machine.sh(eachLink.formatted("delete $link"));
            case LINKS_DOWN -> machine.sh(eachLink.formatted("set $link down"));
            case LOSE_ROUTES -> machine.sh("ip route flush proto 119; ip -6 route flush proto 119");
            case LOSE_RULES -> {
                machine.sh("nft flush ruleset");
                filters.restore(world, fault.node());
            }
            case CONTAINER_LOSE_LINK -> changeInterface(machine, fault, "link delete eth0");
            case CONTAINER_LOSE_RULES ->
                    machine.sh(
                            "ip netns exec "
                                    + fault.option("container", "")
                                    + " nft flush ruleset");
            default -> signal(machine, "KILL", processes(machine, fault));
        }
    }

    /// Waits first, because the agent may still be recreating the interface after an earlier step.
    private static void changeInterface(Machine machine, Step fault, String arguments) {
        String ip = "ip -n " + fault.option("container", "") + " ";
        Await.until(
                "the container has its routes", () -> machine.sh(ip + "route").contains("default"));
        machine.sh(ip + arguments);
    }

    /// The IDs of the fault's processes in the machine's own PID namespace. The relay and the
    /// WebSocket process run only on demand.
    private static List<String> processes(Machine machine, Step fault) {
        String command =
                switch (fault.fault()) {
                    case KILL_TUNNEL, FREEZE_TUNNEL -> "(WireguardMain|Main wireguard)";
                    case KILL_RELAY, FREEZE_RELAY -> "Main relay";
                    case KILL_WEBSOCKET, FREEZE_WEBSOCKET -> "Main websocket";
                    default -> throw new IllegalStateException("not a process: " + fault);
                };
        return machine.sh("ps -eww -o pid=,args=")
                .lines()
                .filter(Pattern.compile(command).asPredicate())
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
    }

    /// The agent may already have replaced a process.
    private static void signal(Machine machine, String signal, List<String> ids) {
        ids.forEach(id -> machine.sh("kill -%s %s || [ ! -e /proc/%s ]".formatted(signal, id, id)));
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        cleanups.forEach(Runnable::run);
    }
}
