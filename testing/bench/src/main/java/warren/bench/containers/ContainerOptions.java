// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import warren.lab.Wiring;

/// The command line of [ContainerBenchmark].
///
/// @param comparison an option such as `--docker`; empty for the default
/// @param against the commit to compare this build with; empty for none
/// @param rows counted from 1; empty for all
record ContainerOptions(
        String comparison,
        String against,
        Wiring wiring,
        List<Integer> rows,
        boolean firewall,
        boolean profile,
        Rounds.Effort effort) {
    static final String USAGE =
            """
            usage: ./dev bench containers [--kernel | --docker | --local | --relay | --websocket | --many | --device | --rules]
                                          [--link KIND] [--firewall] [--rows N,N] [--profile] [--turns N] [--millis N] [--rounds N] [--seconds N]
                   ./dev bench containers --against COMMIT [--kernel | --relay | --websocket] [--rows N] [--turns N] [--millis N]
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
            --against  the throughput of one row, by default the last, as a ratio to an earlier commit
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

    /// @throws IllegalArgumentException with a message for the user
    static ContainerOptions parse(String... words) {
        int turns = 100;
        int millis = 40;
        int rounds = 3;
        int seconds = 1;
        String comparison = "";
        String against = "";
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
                    if (!comparison.isEmpty()) {
                        throw new IllegalArgumentException(
                                words[i] + " cannot be combined with " + comparison);
                    }
                    comparison = words[i];
                }
                case "--against" -> against = commit(words, ++i);
                case "--link" -> wiring = wiring(words, ++i);
                case "--rows" -> rows = rows(words, ++i);
                case "--firewall" -> firewall = true;
                case "--profile" -> profile = true;
                case "--turns" -> turns = number(words, ++i);
                case "--millis" -> millis = number(words, ++i);
                case "--rounds" -> rounds = number(words, ++i);
                case "--seconds" -> seconds = number(words, ++i);
                default -> throw new IllegalArgumentException("no such option: " + words[i]);
            }
        }
        if (wiring != Wiring.VETH
                && !List.of("", "--kernel", "--many", "--rules").contains(comparison)) {
            throw new IllegalArgumentException("--link cannot be combined with " + comparison);
        }
        if (comparison.equals("--memory") && words.length > 1) {
            throw new IllegalArgumentException("--memory takes no other options");
        }
        if (!against.isEmpty()
                && !List.of("", "--kernel", "--relay", "--websocket").contains(comparison)) {
            throw new IllegalArgumentException("--against cannot be combined with " + comparison);
        }
        if (!against.isEmpty() && List.of(words).contains("--rounds")) {
            throw new IllegalArgumentException("--against cannot be combined with --rounds");
        }
        if (!against.isEmpty() && rows.size() > 1) {
            throw new IllegalArgumentException("--against compares only one row");
        }
        var effort = new Rounds.Effort(turns, Duration.ofMillis(millis), rounds, seconds);
        return new ContainerOptions(comparison, against, wiring, rows, firewall, profile, effort);
    }

    private static String commit(String[] words, int at) {
        if (at == words.length || !words[at].matches("[0-9a-f]{7,40}")) {
            throw new IllegalArgumentException("--against needs a commit's hash");
        }
        return words[at];
    }

    private static int number(String[] words, int at) {
        if (at == words.length || !words[at].matches("[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException(words[at - 1] + " needs a number from 1 to 999");
        }
        return Integer.parseInt(words[at]);
    }

    private static List<Integer> rows(String[] words, int at) {
        if (at == words.length || !words[at].matches("[1-9](,[1-9])*")) {
            throw new IllegalArgumentException("--rows needs numbers such as 1,4");
        }
        return Stream.of(words[at].split(",", -1)).map(Integer::valueOf).toList();
    }

    /// @throws IllegalArgumentException if a selected row does not exist
    <T> List<T> selectRows(List<T> all) {
        if (rows.stream().anyMatch(row -> row > all.size())) {
            throw new IllegalArgumentException("this comparison has only " + all.size() + " rows");
        }
        return rows.isEmpty() ? all : rows.stream().map(row -> all.get(row - 1)).toList();
    }

    private static Wiring wiring(String[] words, int at) {
        for (Wiring each : Wiring.values()) {
            if (at < words.length && words[at].equals(each.toString())) {
                return each;
            }
        }
        throw new IllegalArgumentException("--link needs one of " + List.of(Wiring.values()));
    }
}
