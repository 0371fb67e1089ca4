// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.bench.tunnel.Origin;
import warren.bench.tunnel.Table;

/// `./dev bench containers`: throughput, latency and connection rate between containers on two
/// Warren nodes, compared with alternatives. The baseline runs twice, to show the measurement
/// noise.
public final class ContainerBenchmark {
    private static final String USAGE =
            """
            usage: ./dev bench containers [--kernel | --docker | --relay | --guard | --many] [--profile] [--rounds N] [--seconds N]

            By default, compares Warren's VXLAN and userspace tunnel with manually configured VXLAN.
            --kernel   kernel WireGuard, compared with a manual setup; needs --guest if this kernel lacks it
            --docker   Docker containers, compared with Docker's overlay driver
            --relay    a relayed path, compared with a direct one and with re-encrypting midway
            --guard    with and without Warren's nftables table, on one node and then through the tunnel
            --many     VXLAN with 1, 25 and 250 containers on each node
            --profile  instead of measuring speed, show where the CPU time goes; needs perf
            --rounds   how often to measure each setup (default 21)
            --seconds  the length of each TCP stream (default 1)
            """;

    /// Longer than the interval at which the JVMs return free native memory.
    private static final int TRIM_SECONDS = 12;

    private ContainerBenchmark() {}

    public static void main(String[] words) {
        int rounds = 21;
        int seconds = 1;
        String what = "";
        boolean profile = false;
        for (int i = 0; i < words.length; i++) {
            switch (words[i]) {
                case "--kernel", "--docker", "--relay", "--guard", "--many" -> {
                    if (!what.isEmpty()) {
                        refuse(words[i] + " cannot be combined with " + what);
                    }
                    what = words[i];
                }
                case "--profile" -> profile = true;
                case "--rounds" -> rounds = number(words, ++i);
                case "--seconds" -> seconds = number(words, ++i);
                case "--help", "-h" -> {
                    System.out.print(USAGE);
                    return;
                }
                default -> refuse("no such option: " + words[i]);
            }
        }
        System.out.println(Origin.here(Path.of(System.getProperty("warren.checkout"))).text());
        if (what.equals("--guard")) {
            compare(rulesetCost(WithWarren::oneNode), what, profile, rounds, seconds);
        }
        compare(contenders(what), what, profile, rounds, seconds);
    }

    private static int number(String[] words, int at) {
        if (at == words.length || !words[at].matches("[1-9][0-9]{0,2}")) {
            refuse(words[at - 1] + " needs a number from 1 to 999");
        }
        return Integer.parseInt(words[at]);
    }

    private static void refuse(String reason) {
        System.err.print(reason + "\n" + USAGE);
        System.exit(2);
    }

    private static void compare(
            List<Supplier<TwoHosts>> contenders,
            String what,
            boolean profile,
            int rounds,
            int seconds) {
        List<TwoHosts> all = new ArrayList<>();
        try {
            contenders.forEach(contender -> all.add(contender.get()));
            Rounds.warmUp(all, seconds);
            if (profile) {
                System.out.println(Profile.measure(all, rounds, seconds));
                return;
            }
            Rounds.print(Rounds.measure(all, rounds, seconds));
            if (what.isEmpty()) {
                printMemory(all.getLast());
            } else if (what.equals("--docker")) {
                System.out.println(WithDocker.starts(all.getFirst(), all.getLast()));
            }
        } finally {
            all.forEach(TwoHosts::close);
        }
    }

    private static void printMemory(TwoHosts hosts) {
        Origin.pause(TRIM_SECONDS);
        List<Double> each = hosts.residentMemory();
        System.out.printf(
                "%s: RSS of one node %s MiB (agent + tunnel = %s)%n",
                hosts.name(),
                Table.number(each.stream().mapToDouble(Double::doubleValue).sum()),
                each.stream().map(Table::number).collect(Collectors.joining(" + ")));
    }

    private static List<Supplier<TwoHosts>> many() {
        return Stream.of(1, 1, 25, 250)
                .<Supplier<TwoHosts>>map(count -> () -> WithWarren.vxlanWithContainers(count))
                .toList();
    }

    private static List<Supplier<TwoHosts>> rulesetCost(Supplier<TwoHosts> hosts) {
        return List.of(
                () -> WithWarren.withoutRuleset(hosts.get()),
                () -> WithWarren.withoutRuleset(hosts.get()),
                hosts);
    }

    private static List<Supplier<TwoHosts>> contenders(String what) {
        return switch (what) {
            case "--kernel" ->
                    List.of(
                            ByHand::wireguard,
                            ByHand::wireguard,
                            () -> WithWarren.attach(WithWarren.kernel()));
            case "--docker" ->
                    List.of(
                            WithDocker::overlay,
                            WithDocker::overlay,
                            () -> WithDocker.warren(WithWarren.vxlan()),
                            () -> WithDocker.warren(WithWarren.userspace()));
            case "--relay" ->
                    List.of(
                            () -> WithWarren.attach(WithWarren.userspace()),
                            ByHand::twoHops,
                            WithWarren::relayed);
            case "--many" -> many();
            case "--guard" -> rulesetCost(() -> WithWarren.attach(WithWarren.userspace()));
            default ->
                    List.of(
                            ByHand::vxlan,
                            ByHand::vxlan,
                            () -> WithWarren.attach(WithWarren.vxlan()),
                            () -> WithWarren.attach(WithWarren.userspace()));
        };
    }
}
