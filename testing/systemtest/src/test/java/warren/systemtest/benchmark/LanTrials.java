// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Paths;
import warren.systemtest.Promise;
import warren.systemtest.RecoveryTable;
import warren.systemtest.Trials;
import warren.systemtest.explore.ScriptedCluster;

/// The trials of [RecoveryBenchmark] on one LAN: damage to a host, VXLAN, and crashes.
record LanTrials(RecoveryTable table, Trials<ScriptedCluster> trials) {
    static final String CLUSTER =
            """
            node alder public; node birch public; node cedar public forget-after=30
            attach alder a; attach birch b; attach cedar c
            """;

    private static final int FORGET_AFTER = 30;

    void run() {
        interrupt(Promise.TUNNEL_KILLED, "inject birch kill-tunnel");
        interrupt(
                Promise.TUNNEL_FROZEN, "inject birch freeze-tunnel", "repair birch freeze-tunnel");
        trials.measure(Promise.RULESET_FLUSHED, LanTrials::flushRuleset);
        trials.run(
                this::vxlan,
                Promise.VXLAN_TRUSTED,
                Promise.VXLAN_BLOCKED,
                Promise.VXLAN_REPORTED,
                Promise.VXLAN_DISTRUSTED);
        trials.run(
                this::crash,
                Promise.CRASH_NOTICED,
                Promise.CRASH_EXPLAINED,
                Promise.CRASH_REBOOTED);
        trials.run(this::expire, Promise.EPHEMERAL_EXPIRED, Promise.EPHEMERAL_RETURNED);
        interrupt(
                Promise.PAIR_FILTERED,
                "inject birch drop-wireguard peer=alder",
                "repair birch drop-wireguard");
        flushIptables(Promise.IPTABLES_FLUSHED, "iptables-nft");
        flushIptables(Promise.IPTABLES_LEGACY_FLUSHED, "iptables-legacy");
    }

    private void interrupt(Promise promise, String fault, String... repairs) {
        trials.measure(
                promise,
                cluster -> {
                    cluster.settle();
                    double outage = OutageMeter.measure(promise, cluster, "a", "b", fault);
                    List.of(repairs).forEach(cluster::perform);
                    return outage;
                });
    }

    private static double flushRuleset(ScriptedCluster cluster) {
        Machine machine = cluster.node("birch").machine();
        Stopwatch watch = new Stopwatch();
        cluster.perform("inject birch lose-rules");
        return watch.until(
                Promise.RULESET_FLUSHED,
                () -> machine.succeeds("nft", "list", "table", "inet", "warren"));
    }

    private void flushIptables(Promise promise, String iptables) {
        trials.measure(
                promise,
                cluster -> {
                    Machine machine = cluster.node("birch").machine();
                    BooleanSupplier jumps =
                            () -> machine.sh(iptables + " -w -S FORWARD").contains("-j WARREN");
                    machine.sh(iptables + " -w -P FORWARD DROP");
                    Await.until("the agent adds its jump", jumps);
                    Stopwatch watch = new Stopwatch();
                    machine.sh(iptables + " -w -F FORWARD");
                    return watch.until(promise, jumps);
                });
    }

    private void vxlan(ScriptedCluster cluster) {
        cluster.settle();
        WarrenNode alder = cluster.node("alder");
        cluster.perform("trust alder");
        Stopwatch trusted = new Stopwatch();
        cluster.perform("trust birch");
        awaitVxlan(cluster);
        table.add(Promise.VXLAN_TRUSTED, trusted.seconds());
        try (OutageMeter meter = new OutageMeter(cluster, "a", "b")) {
            Stopwatch blocked = new Stopwatch();
            cluster.perform("inject birch drop-vxlan-port");
            table.add(Promise.VXLAN_BLOCKED, meter.outage(Promise.VXLAN_BLOCKED));
            trials.observe(
                    Promise.VXLAN_REPORTED,
                    () -> blocked.untilReported(Promise.VXLAN_REPORTED, alder, "vxlan-blocked"));
        }
        cluster.perform("repair birch drop-vxlan-port");
        awaitVxlan(cluster);
        table.add(
                Promise.VXLAN_DISTRUSTED,
                OutageMeter.measure(Promise.VXLAN_DISTRUSTED, cluster, "a", "b", "distrust birch"));
        cluster.perform("distrust alder");
    }

    private static void awaitVxlan(ScriptedCluster cluster) {
        Paths.await(cluster.node("alder"), "birch", "vxlan");
        Paths.await(cluster.node("birch"), "alder", "vxlan");
    }

    private void crash(ScriptedCluster cluster) {
        cluster.settle();
        Stopwatch crashed = new Stopwatch();
        cluster.perform("inject birch power-off");
        for (String node : List.of("alder", "cedar")) {
            crashed.untilPeer(
                    Promise.CRASH_NOTICED,
                    cluster.node(node),
                    "birch",
                    it -> it.state().equals("dead"));
        }
        table.add(Promise.CRASH_NOTICED, crashed.seconds());
        trials.observe(Promise.CRASH_EXPLAINED, () -> untilExplained(cluster, crashed));
        Stopwatch started = new Stopwatch();
        cluster.perform("repair birch power-off");
        cluster.settle();
        table.add(Promise.CRASH_REBOOTED, started.seconds());
    }

    private static double untilExplained(ScriptedCluster cluster, Stopwatch crashed) {
        Await.until(
                "the reports explain the crash",
                Duration.ofSeconds(Promise.CRASH_EXPLAINED.seconds()),
                () -> cluster.judgeReports("a", "b").isEmpty(),
                () -> String.join("\n", cluster.judgeReports("a", "b")));
        return crashed.seconds();
    }

    private void expire(ScriptedCluster cluster) {
        cluster.settle();
        Stopwatch vanished = new Stopwatch();
        cluster.perform("inject cedar power-off");
        for (String node : List.of("alder", "birch")) {
            cluster.node(node).await("cedar has expired", agent -> agent.peers().size() == 1);
        }
        table.add(Promise.EPHEMERAL_EXPIRED, vanished.seconds() - FORGET_AFTER);
        Stopwatch started = new Stopwatch();
        cluster.perform("repair cedar power-off");
        cluster.settle();
        table.add(Promise.EPHEMERAL_RETURNED, started.seconds());
    }
}
