// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import warren.control.PeerStatus;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.WarrenNode;
import warren.systemtest.Paths;
import warren.systemtest.Promise;
import warren.systemtest.RecoveryTable;
import warren.systemtest.Trials;
import warren.systemtest.explore.Pause;
import warren.systemtest.explore.ScriptedCluster;

/// The trials of [RecoveryBenchmark] that wait minutes for a timer. They damage different things,
/// so they wait at the same time. Their pings end with the cluster.
record TimerTrials(RecoveryTable table, Trials<ScriptedCluster> trials) {
    static final String CLUSTER =
            """
            node alder public websocket=443; node birch public
            node cedar https-only; node hazel public
            attach alder a; attach birch b; attach cedar c; attach hazel h
            attach alder unlinked; attach hazel flushed; attach hazel unrouted
            """;

    void run() {
        trials.run(this::moveDevices, Promise.DEVICE_MOVED_SENDING, Promise.DEVICE_MOVED_IDLE);
        trials.run(
                this::filterHandshakes,
                Promise.HANDSHAKES_OLD_SESSION,
                Promise.HANDSHAKES_NEW_SESSION);
        trials.run(this::changeMtu, Promise.MTU_SMALLER, Promise.MTU_LARGER);
        trials.run(
                this::damageContainers,
                Promise.CONTAINER_LINK_DELETED,
                Promise.CONTAINER_RULES_FLUSHED,
                Promise.CONTAINER_DOWN_REPORTED);
        trials.run(this::removeNamespace, Promise.CONTAINER_GONE);
    }

    /// Both devices get another port while their gateway is off.
    private void moveDevices(ScriptedCluster cluster) {
        cluster.perform("add-device hazel sending; add-device hazel idle");
        cluster.settle();
        // A device is idle only once a keepalive, which takes 10 s, has answered its last data.
        Pause.of(Duration.ofSeconds(12));
        cluster.perform("inject hazel power-off");
        for (String device : List.of("sending", "idle")) {
            cluster.device(device).sh("wg set warren listen-port 20000");
        }
        Stopwatch started = new Stopwatch();
        cluster.perform("repair hazel power-off");
        trials.inBackground(
                Promise.DEVICE_MOVED_IDLE,
                () ->
                        started.until(
                                Promise.DEVICE_MOVED_IDLE, () -> cluster.transfers("h", "idle")));
        trials.inBackground(
                Promise.DEVICE_MOVED_SENDING,
                () -> {
                    Stopwatch sent = new Stopwatch();
                    cluster.device("sending")
                            .sh("ping -nq -c 1 -i 0.05 -w 45 " + cluster.address("h"));
                    return sent.seconds();
                });
        cluster.node("hazel").awaitPing("h", cluster.address("a"));
    }

    /// The worst case: the session of `birch` with the entry point is new when the filter appears.
    /// Then `cedar` loses its sessions, so it needs a new one with `birch` through the relay.
    private void filterHandshakes(ScriptedCluster cluster) {
        WarrenNode birch = cluster.node("birch");
        cluster.perform("inject birch kill-tunnel");
        OutageMeter toEntry = new OutageMeter(cluster, "b", "a");
        OutageMeter relayed = new OutageMeter(cluster, "b", "c");
        Paths.await(birch, "alder", "direct");
        cluster.perform("inject birch drop-handshakes; inject cedar kill-tunnel");
        trials.inBackground(
                Promise.HANDSHAKES_NEW_SESSION,
                () -> relayed.outage(Promise.HANDSHAKES_NEW_SESSION));
        trials.inBackground(
                Promise.HANDSHAKES_OLD_SESSION,
                () -> {
                    Await.until(
                            "birch uses WebSocket",
                            Promise.HANDSHAKES_OLD_SESSION.timeout().plusMinutes(3),
                            () ->
                                    birch.ask(agent -> Paths.path(agent, "alder"))
                                            .startsWith("websocket"));
                    return toEntry.longestPause(Promise.HANDSHAKES_OLD_SESSION);
                });
    }

    private void changeMtu(ScriptedCluster cluster) {
        WarrenNode hazel = cluster.node("hazel");
        OutageMeter traffic = new OutageMeter(cluster, "h", "a"); // an idle path is not measured
        Predicate<PeerStatus> full = it -> it.mtu() > 1400;
        new Stopwatch().untilPeer(Promise.MTU_LARGER, hazel, "alder", full);
        Stopwatch shrunk = new Stopwatch();
        cluster.perform("inject hazel drop-large above=1400 peer=alder");
        table.add(
                Promise.MTU_SMALLER,
                shrunk.untilPeer(Promise.MTU_SMALLER, hazel, "alder", full.negate()));
        // A search that is still running would find the larger MTU at once.
        Pause.of(Duration.ofSeconds(15));
        Stopwatch grown = new Stopwatch();
        cluster.perform("repair hazel drop-large");
        trials.inBackground(
                Promise.MTU_LARGER,
                () -> {
                    try (traffic) {
                        return grown.untilPeer(Promise.MTU_LARGER, hazel, "alder", full);
                    }
                });
    }

    private void damageContainers(ScriptedCluster cluster) {
        WarrenNode hazel = cluster.node("hazel");
        Stopwatch unlinked = new Stopwatch();
        cluster.perform("inject alder container-lose-link container=unlinked");
        trials.inBackground(
                Promise.CONTAINER_LINK_DELETED,
                () ->
                        unlinked.until(
                                Promise.CONTAINER_LINK_DELETED,
                                () -> cluster.transfers("unlinked", "a")));
        BooleanSupplier hasRules =
                () ->
                        hazel.inContainer("flushed", "nft", "list", "tables")
                                .out()
                                .contains("warren_dns");
        Stopwatch flushed = new Stopwatch();
        cluster.perform("inject hazel container-lose-rules container=flushed");
        trials.inBackground(
                Promise.CONTAINER_RULES_FLUSHED,
                () -> flushed.until(Promise.CONTAINER_RULES_FLUSHED, hasRules));
        Stopwatch unrouted = new Stopwatch();
        cluster.perform("inject hazel container-lose-routes container=unrouted");
        trials.inBackground(
                Promise.CONTAINER_DOWN_REPORTED,
                () ->
                        unrouted.untilReported(
                                Promise.CONTAINER_DOWN_REPORTED, hazel, "container-down"));
    }

    /// A container of the scenario would not do, because its sockets keep the namespace alive.
    private void removeNamespace(ScriptedCluster cluster) {
        WarrenNode alder = cluster.node("alder");
        BooleanSupplier listed =
                () ->
                        alder.ask(AgentCalls::containers).stream()
                                .anyMatch(it -> "gone".equals(it.name()));
        alder.container("gone", null);
        Await.until("the container is listed", listed);
        Stopwatch watch = new Stopwatch();
        alder.machine().sh("ip netns delete gone");
        trials.inBackground(
                Promise.CONTAINER_GONE,
                () -> watch.until(Promise.CONTAINER_GONE, () -> !listed.getAsBoolean()));
    }
}
