// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import warren.bench.tunnel.Origin;
import warren.lab.Command;
import warren.lab.Resources;
import warren.lab.Wiring;

/// `./dev bench containers`: throughput, latency and connection rate between containers on two
/// Warren nodes, compared with alternatives. The baseline runs twice, to show the measurement
/// noise.
public final class ContainerBenchmark {
    private ContainerBenchmark() {}

    public static void main(String[] words) {
        if (List.of(words).contains("--help") || List.of(words).contains("-h")) {
            System.out.print(ContainerOptions.USAGE);
            return;
        }
        ContainerOptions options;
        List<Supplier<TwoHosts>> setups;
        try {
            options = ContainerOptions.parse(words);
            setups =
                    options.against().isEmpty()
                            ? options.selectRows(contenders(options.comparison(), options.wiring()))
                            : twoBuilds(options);
        } catch (IllegalArgumentException e) {
            System.err.print(e.getMessage() + "\n" + ContainerOptions.USAGE);
            System.exit(2);
            return;
        }
        System.out.println(Origin.here(Path.of(System.getProperty("warren.checkout"))).text());
        if (options.comparison().equals("--memory")) {
            System.out.println(NodeMemory.measure());
        } else {
            System.out.println("links: " + options.wiring());
            compare(setups, options);
        }
    }

    private static void compare(List<Supplier<TwoHosts>> setups, ContainerOptions options) {
        Rounds.Effort effort = options.effort();
        List<TwoHosts> all = new ArrayList<>();
        try {
            setups.forEach(
                    setup ->
                            all.add(options.firewall() ? setup.get().withFirewall() : setup.get()));
            Rounds.warmUp(all, effort.seconds());
            if (options.profile()) {
                System.out.println(Profile.measure(all, effort.rounds(), effort.seconds()));
                return;
            }
            if (!options.against().isEmpty()) {
                System.out.println(BuildComparison.measure(all, effort));
                return;
            }
            Rounds.print(Rounds.measure(all, effort));
            if (options.comparison().equals("--docker") && options.rows().isEmpty()) {
                System.out.println(WithDocker.starts(all.getFirst(), all.getLast()));
            } else if (options.comparison().equals("--websocket")) {
                System.out.print(WithWebSocket.latencyUnderLoad());
            }
        } finally {
            Resources.closeAll(all);
        }
    }

    /// Each build runs twice, because the JIT compiler's results vary between processes.
    private static List<Supplier<TwoHosts>> twoBuilds(ContainerOptions options) {
        Supplier<TwoHosts> current =
                options.selectRows(contenders(options.comparison(), options.wiring())).getLast();
        String script = System.getProperty("warren.checkout") + "/testing/systemtest/old-release";
        String launcher =
                Command.run(List.of(script, options.against()), "", Duration.ofMinutes(30))
                        .orFail()
                        .out()
                        .strip();
        Supplier<TwoHosts> earlier =
                () ->
                        ScopedValue.where(WithWarren.LAUNCHER, launcher)
                                .call(current::get)
                                .named(options.against());
        return List.of(earlier, current, earlier, current);
    }

    private static List<Supplier<TwoHosts>> contenders(String what, Wiring wiring) {
        Supplier<TwoHosts> plainVxlan = () -> ByHand.vxlan(wiring);
        return switch (what) {
            case "--kernel" ->
                    List.of(
                            () -> ByHand.wireguardWithMasquerading(wiring),
                            () -> ByHand.wireguardWithMasquerading(wiring),
                            () -> ByHand.wireguardWithoutFirewall(wiring),
                            () -> WithWarren.attach(WithWarren.kernel(wiring)),
                            () -> WithWarren.attach(WithWarren.kernelWithoutFastPath(wiring)),
                            () -> WithWarren.warmUserspace(wiring));
            case "--docker" ->
                    List.of(
                            WithDocker::overlay,
                            WithDocker::overlay,
                            () -> WithDocker.warren(WithWarren.vxlan(wiring)),
                            () -> WithDocker.warren(WithWarren.userspace(wiring)));
            case "--relay" ->
                    List.of(
                            () -> WithWarren.attach(WithWarren.userspace(wiring)),
                            ByHand::twoHops,
                            WithWarren::relayed);
            case "--websocket" -> List.of(WithWarren::relayed, WithWebSocket::fast);
            case "--local" ->
                    List.of(
                            WithDocker::bridge,
                            WithDocker::bridge,
                            () -> WithDocker.warren(WithWarren.oneNode()));
            case "--device" ->
                    List.of(
                            WithDevice::plainPeer,
                            WithDevice::plainPeer,
                            WithDevice::withoutFirewall,
                            WithDevice::warren);
            case "--rules" ->
                    List.of(
                            plainVxlan,
                            plainVxlan,
                            () -> WithRules.none(wiring),
                            () -> WithRules.one(wiring),
                            () -> WithRules.many(wiring),
                            () -> WithRules.manyWithRange(wiring));
            case "--many" -> List.of(plainVxlan, plainVxlan, () -> WithWarren.large(wiring));
            default ->
                    List.of(
                            plainVxlan,
                            plainVxlan,
                            () -> WithWarren.attach(WithWarren.vxlan(wiring)),
                            () -> WithWarren.attach(WithWarren.vxlanWithoutFastPath(wiring)),
                            () -> WithWarren.attach(WithWarren.userspace(wiring)));
        };
    }
}
