// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.time.Duration;
import java.util.List;
import warren.lab.WarrenNode;
import warren.systemtest.Paths;
import warren.systemtest.Promise;
import warren.systemtest.RecoveryTable;
import warren.systemtest.Trials;
import warren.systemtest.explore.Pause;
import warren.systemtest.explore.ScriptedCluster;

/// The trials of [RecoveryBenchmark] in which a node behind NAT must find another path.
record FallbackTrials(RecoveryTable table, Trials<ScriptedCluster> trials) {
    static final String CLUSTER =
            """
            node alder public websocket=443; node hazel public websocket=443
            node birch symmetric; node cedar symmetric
            attach alder a; attach birch b; attach cedar c
            """;

    /// Without the probes that watch the filter, a failed path would be retried after 15 s.
    private static final Duration RETRY_WATCH = Duration.ofSeconds(25);

    void run() {
        trials.measure(
                Promise.RELAY_KILLED, it -> breakRelay(it, Promise.RELAY_KILLED, "kill-relay"));
        trials.measure(Promise.RELAY_GONE, it -> cutRelay(it, Promise.RELAY_GONE));
        trials.run(
                this::filterWireguard,
                Promise.FILTER_ADDED,
                Promise.FILTER_RETRIED,
                Promise.FILTER_REMOVED);
        trials.run(
                this::blockUdp,
                Promise.UDP_LOST,
                Promise.UDP_REGAINED,
                Promise.ENTRY_POINT_KILLED,
                Promise.ENTRY_POINT_GONE);
        trials.measure(
                Promise.LARGE_PACKETS_LOST,
                cluster -> {
                    double outage =
                            filter(
                                    cluster,
                                    Promise.LARGE_PACKETS_LOST,
                                    "c",
                                    "drop-large above=1228");
                    cluster.perform("repair cedar drop-large");
                    return outage;
                });
        trials.measure(
                Promise.MOST_PACKETS_LOST,
                it -> filter(it, Promise.MOST_PACKETS_LOST, "b", "heavy-loss"));
    }

    /// Breaks the direct path from a container's node to `alder`, and returns the outage.
    private static double filter(
            ScriptedCluster cluster, Promise promise, String container, String fault) {
        cluster.settle();
        WarrenNode node = cluster.host(container);
        Paths.await(node, "alder", "direct");
        return OutageMeter.measure(
                promise, cluster, container, "a", "inject " + node.machine().name() + " " + fault);
    }

    private static double untilDirect(ScriptedCluster cluster, Promise promise, String repair) {
        try (OutageMeter _ = new OutageMeter(cluster, "b", "a")) {
            Stopwatch watch = new Stopwatch();
            cluster.perform(repair);
            return watch.untilPeer(
                    promise, cluster.node("birch"), "alder", it -> it.path().equals("direct"));
        }
    }

    private void filterWireguard(ScriptedCluster cluster) {
        table.add(
                Promise.FILTER_ADDED, filter(cluster, Promise.FILTER_ADDED, "b", "drop-wireguard"));
        try (OutageMeter meter = new OutageMeter(cluster, "b", "a")) {
            Pause.of(RETRY_WATCH);
            table.add(Promise.FILTER_RETRIED, meter.longestPause(Promise.FILTER_RETRIED));
        }
        table.add(
                Promise.FILTER_REMOVED,
                untilDirect(cluster, Promise.FILTER_REMOVED, "repair birch drop-wireguard"));
    }

    private void blockUdp(ScriptedCluster cluster) {
        table.add(Promise.UDP_LOST, filter(cluster, Promise.UDP_LOST, "b", "drop-udp"));
        awaitBothEntryPoints(cluster);
        table.add(
                Promise.ENTRY_POINT_KILLED,
                breakRelay(cluster, Promise.ENTRY_POINT_KILLED, "kill-websocket"));
        awaitBothEntryPoints(cluster);
        table.add(Promise.ENTRY_POINT_GONE, cutRelay(cluster, Promise.ENTRY_POINT_GONE));
        awaitBothEntryPoints(cluster);
        table.add(
                Promise.UDP_REGAINED,
                untilDirect(cluster, Promise.UDP_REGAINED, "repair birch drop-udp"));
    }

    private static void awaitBothEntryPoints(ScriptedCluster cluster) {
        for (String entry : List.of("alder", "hazel")) {
            Paths.await(
                    cluster.node("birch"),
                    entry,
                    "over WebSocket",
                    it -> it.startsWith("websocket"));
        }
    }

    private static double breakRelay(ScriptedCluster cluster, Promise promise, String fault) {
        cluster.settle();
        try (OutageMeter meter = new OutageMeter(cluster, "b", "c")) {
            cluster.perform("inject " + relay(cluster) + " " + fault);
            return meter.outage(promise);
        }
    }

    private static double cutRelay(ScriptedCluster cluster, Promise promise) {
        cluster.settle();
        try (OutageMeter meter = new OutageMeter(cluster, "b", "c")) {
            String relay = relay(cluster);
            cluster.perform("inject " + relay + " drop-all");
            double outage = meter.outage(promise);
            cluster.perform("repair " + relay + " drop-all");
            return outage;
        }
    }

    /// The node that relays between `birch` and `cedar`.
    private static String relay(ScriptedCluster cluster) {
        String path =
                Paths.await(
                        cluster.node("birch"), "cedar", "relayed", it -> it.contains("relayed by"));
        return path.substring(path.lastIndexOf(' ') + 1);
    }
}
