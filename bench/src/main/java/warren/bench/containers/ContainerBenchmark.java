// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import warren.bench.tunnel.Origin;
import warren.lab.Lan;
import warren.lab.Wiring;

/// `./dev bench containers`: throughput, latency and connection rate between containers on two
/// Warren nodes, compared with alternatives. The baseline runs twice, to show the measurement
/// noise.
public final class ContainerBenchmark {
    private static final String USAGE =
            """
            usage: ./dev bench containers [--kernel | --docker | --local | --relay | --websocket | --many | --device | --rules]
                                          [--link KIND] [--firewall] [--rows N,N] [--profile] [--turns N] [--millis N] [--rounds N] [--seconds N]
                   ./dev bench containers --memory

            By default, compares Warren's VXLAN and userspace tunnel with manually configured VXLAN.
            --kernel   both tunnels, compared with kernel WireGuard set up by hand; needs --guest if this kernel lacks it
            --docker   Docker containers, compared with Docker's overlay driver
            --local    Docker containers on one node, compared with a Docker bridge
            --relay    a relayed path, compared with a direct one and with re-encrypting midway
            --websocket  a node without UDP, compared with a relayed path; and its latency on a full, slow link
            --many     VXLAN with 250 containers on each node and 1,000 peers
            --device   a device, compared with a plain WireGuard peer of such a gateway
            --rules    VXLAN to a container with an access rule, alone and among 250
            --memory   instead of measuring speed, show the memory of a node in each role
            --rows     sets up only these rows of the result, such as 1,4; the first is the baseline
            --link     how the hosts are connected, by default and with --kernel, --many or --rules:
                       veth (default), no-offloads (no transmit offloads, and GRO), gateway or bridge
            --firewall gives the hosts of every setup stateful input and output chains
            --profile  instead of measuring speed, show where the CPU time goes; needs perf
            --turns    how often to measure the speed of each setup (default 100)
            --millis   the length of a turn's TCP stream (default 40); in a guest, it needs 500 to leave slow start behind
            --rounds   how often to measure its CPU time or profile (default 3)
            --seconds  the length of the TCP stream of a round (default 1)
            """;

    private ContainerBenchmark() {}

    public static void main(String[] words) {
        int turns = 100;
        int millis = 40;
        int rounds = 3;
        int seconds = 1;
        String what = "";
        Wiring wiring = Wiring.VETH;
        List<Integer> rows = List.of();
        boolean profile = false;
        boolean firewall = false;
        for (int i = 0; i < words.length; i++) {
            switch (words[i]) {
                case "--kernel",
                        "--docker",
                        "--local",
                        "--relay",
                        "--websocket",
                        "--many",
                        "--device",
                        "--memory",
                        "--rules" -> {
                    if (!what.isEmpty()) {
                        refuse(words[i] + " cannot be combined with " + what);
                    }
                    what = words[i];
                }
                case "--link" -> wiring = wiring(words, ++i);
                case "--rows" -> rows = rows(words, ++i);
                case "--firewall" -> firewall = true;
                case "--profile" -> profile = true;
                case "--turns" -> turns = number(words, ++i);
                case "--millis" -> millis = number(words, ++i);
                case "--rounds" -> rounds = number(words, ++i);
                case "--seconds" -> seconds = number(words, ++i);
                case "--help", "-h" -> {
                    System.out.print(USAGE);
                    return;
                }
                default -> refuse("no such option: " + words[i]);
            }
        }
        if (wiring != Wiring.VETH && !List.of("", "--kernel", "--many", "--rules").contains(what)) {
            refuse("--link cannot be combined with " + what);
        }
        if (what.equals("--memory") && words.length > 1) {
            refuse("--memory takes no other options");
        }
        System.out.println(Origin.here(Path.of(System.getProperty("warren.checkout"))).text());
        if (what.equals("--memory")) {
            System.out.println(NodeMemory.measure());
            return;
        }
        System.out.println("links: " + wiring);

        var effort = new Rounds.Effort(turns, Duration.ofMillis(millis), rounds, seconds);
        List<Supplier<TwoHosts>> setups = new ArrayList<>(select(contenders(what, wiring), rows));
        if (firewall) {
            setups.replaceAll(setup -> () -> setup.get().withFirewall());
        }
        compare(setups, what, profile, effort);
    }

    private static int number(String[] words, int at) {
        if (at == words.length || !words[at].matches("[1-9][0-9]{0,2}")) {
            refuse(words[at - 1] + " needs a number from 1 to 999");
        }
        return Integer.parseInt(words[at]);
    }

    private static List<Integer> rows(String[] words, int at) {
        if (at == words.length || !words[at].matches("[1-9](,[1-9])*")) {
            refuse("--rows needs numbers such as 1,4");
        }
        return Stream.of(words[at].split(",", -1)).map(Integer::valueOf).toList();
    }

    /// @param rows counted from 1; empty for all
    private static <T> List<T> select(List<T> all, List<Integer> rows) {
        if (rows.stream().anyMatch(row -> row > all.size())) {
            refuse("this comparison has only " + all.size() + " rows");
        }
        return rows.isEmpty() ? all : rows.stream().map(row -> all.get(row - 1)).toList();
    }

    private static Wiring wiring(String[] words, int at) {
        for (Wiring each : Wiring.values()) {
            if (at < words.length && words[at].equals(each.toString())) {
                return each;
            }
        }
        refuse("--link needs one of " + List.of(Wiring.values()));
        return Wiring.VETH;
    }

    private static void refuse(String reason) {
        System.err.print(reason + "\n" + USAGE);
        System.exit(2);
    }

    private static void compare(
            List<Supplier<TwoHosts>> contenders,
            String what,
            boolean profile,
            Rounds.Effort effort) {
        List<TwoHosts> all = new ArrayList<>();
        try {
            contenders.forEach(contender -> all.add(contender.get()));
            Rounds.warmUp(all, effort.seconds());
            if (profile) {
                System.out.println(Profile.measure(all, effort.rounds(), effort.seconds()));
                return;
            }
            Rounds.print(Rounds.measure(all, effort));
            if (what.equals("--docker")) {
                System.out.println(WithDocker.starts(all.getFirst(), all.getLast()));
            } else if (what.equals("--websocket")) {
                System.out.print(WithWebSocket.latencyUnderLoad());
            }
        } finally {
            all.forEach(TwoHosts::close);
        }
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
            case "--websocket" -> List.of(WithWarren::relayed, () -> WithWebSocket.fast(new Lan()));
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
