// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// `./dev bench cni`: the time of `ADD` and `DEL`, alternating with the reference plugins `ptp` and
/// `host-local`. Those run on a machine without an agent, which would react to their links.
@Tag("root")
final class CniBenchmark {
    /// Adds and removes a container with a plugin, and prints both times in microseconds.
    private static final String ROUND =
            """
            call() {
              start=${EPOCHREALTIME/./}
              CNI_COMMAND=$1 CNI_CONTAINERID=race CNI_NETNS=/run/netns/race CNI_IFNAME=eth0 \\
                CNI_PATH=$path PATH=$path:$PATH "$plugin" <<<"$configuration" >/dev/null
              echo $((${EPOCHREALTIME/./} - start))
            }
            plugin=$0 configuration=$1 path=/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni
            ip netns add race
            call ADD
            call DEL
            ip netns delete race
            """;

    /// A veth pair with masquerading and without a bridge, like ours.
    private static final String PTP =
            """
            {"cniVersion":"1.0.0","name":"race","ipMasq":true,
             "ipam":{"type":"host-local","dataDir":"/run/ipam","ranges":[[{"subnet":"10.77.0.0/16"}]]}}""";

    private static final String WARREN =
            """
            {"cniVersion":"1.0.0","name":"warren","type":"warren"}""";

    private static final int ROUNDS = 30;

    /// The times of `ADD` and `DEL` in each round, in microseconds.
    private record Times(List<Long> add, List<Long> delete) {
        Times() {
            this(new ArrayList<>(), new ArrayList<>());
        }

        void round(Machine machine, String plugin, String configuration) {
            String[] line = {"bash", "-ec", ROUND, plugin, configuration};
            List<String> times = machine.run(line).orFail().out().lines().toList();
            add.add(Long.valueOf(times.getFirst()));
            delete.add(Long.valueOf(times.getLast()));
        }
    }

    @Test
    void addAndDelete() {
        try (Lan lan = new Lan()) {
            WarrenNode node = Dist.node(lan, "a", 1);
            Machine reference = lan.machine("reference", 2);
            node.init();
            node.warren("cni", "enable").orFail();
            Times ptp = new Times();
            Times warren = new Times();
            for (int i = 0; i < ROUNDS; i++) {
                ptp.round(reference, "ptp", PTP);
                warren.round(node.machine(), "warren", WARREN);
            }
            print("ADD", warren.add(), ptp.add());
            print("DEL", warren.delete(), ptp.delete());
        }
    }

    private static void print(String command, List<Long> warren, List<Long> ptp) {
        System.out.printf(
                "%s: Warren %.0f ms, ptp %.0f ms, ratio %.2f%n",
                command,
                median(round -> warren.get(round) / 1000.0),
                median(round -> ptp.get(round) / 1000.0),
                median(round -> (double) warren.get(round) / ptp.get(round)));
    }

    private static double median(IntToDoubleFunction ofRound) {
        return IntStream.range(0, ROUNDS).mapToDouble(ofRound).sorted().toArray()[ROUNDS / 2];
    }
}
