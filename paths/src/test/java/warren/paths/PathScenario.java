// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import warren.cluster.simulation.WireGuardModel;
import warren.net.IpAddress;

/// The part of `./dev explore` that concerns path selection, on virtual time. A seed picks three or
/// four nodes, their networks, and two episodes of a filter and perhaps a reboot. Every pair with a
/// supported path must carry traffic within 30 s of each change, and the path must then be stable.
final class PathScenario {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DEADLINE_NANOS = 30 * SECOND;

    /// The longest pause between two transfers. A trial that fails takes up to three seconds.
    private static final long STALL_NANOS = 4 * SECOND;

    /// The packets of a transfer, in alternating directions. Each is sent when the last has
    /// arrived.
    private static final int[] TRANSFER = {100, 100, 1200, 1200, 1200, 1200, 1200, 1200};

    enum Fault {
        DROP_UDP,
        DROP_WIREGUARD,
        DROP_HANDSHAKES,
        DROP_LARGE,
        HEAVY_LOSS,
        DROP_RELAY_PORT
    }

    enum Direction {
        BOTH,
        IN,
        OUT
    }

    /// @param peer null for all peers
    private record Filter(
            Fault fault, SimulatedPaths node, SimulatedPaths peer, Direction direction) {
        boolean matches(IpAddress from, IpAddress to) {
            return (direction != Direction.IN && joins(from, to))
                    || (direction != Direction.OUT && joins(to, from));
        }

        private boolean joins(IpAddress near, IpAddress far) {
            return near.equals(address(node)) && (peer == null || far.equals(address(peer)));
        }
    }

    private record Pair(SimulatedPaths one, SimulatedPaths other) {}

    private final Fault firstFault;
    private final Random random;
    private final SimulatedInternet internet;
    private final List<SimulatedPaths> entryPoints = new ArrayList<>();
    private final List<Filter> filters = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    private final Map<Pair, Long> transferredNanos = new HashMap<>();
    private final Map<Pair, Object> paths = new HashMap<>();
    private final Map<Pair, List<Object>> kinds = new HashMap<>();
    private final StringBuilder journal = new StringBuilder();
    private String step = "start";

    PathScenario(long seed, Fault firstFault) {
        this.firstFault = firstFault;
        random =
                new Random(
                        new SplittableRandom(seed * Fault.values().length + firstFault.ordinal())
                                .nextLong());
        internet = new SimulatedInternet(random);
        internet.filter(this::drops);
        internet.closeRelayPort(
                (from, to) ->
                        filters.stream()
                                .anyMatch(
                                        it ->
                                                it.fault == Fault.DROP_RELAY_PORT
                                                        && it.matches(from, to)));
        note("seed " + seed);
    }

    /// @throws AssertionError with the journal of the scenario
    void run() {
        addNodes();
        check(20);
        episode(firstFault);
        episode(pick(List.of(Fault.values())));
    }

    private void episode(Fault fault) {
        SimulatedPaths node = pick(internet.nodes());
        SimulatedPaths peer = pick(internet.nodes());
        Filter filter =
                new Filter(
                        fault,
                        node,
                        peer != node && chance(30) ? peer : null,
                        chance(50) ? Direction.BOTH : pick(List.of(Direction.IN, Direction.OUT)));
        filters.add(filter);
        step = "inject";
        note("inject " + filter);
        if (chance(30)) {
            internet.pass(SECOND / 10); // no packet from before the filter outlasts a reboot
            SimulatedPaths rebooted = pick(internet.nodes());
            step = "reboot";
            note("reboot " + rebooted);
            rebooted.reboot();
        }
        check(pick(List.of(15, 45, 75)));

        filters.removeLast();
        step = "repair";
        note("repair");
        check(35);
        assertHealthy();
    }

    /// Reports get 30 s more than traffic.
    private void assertHealthy() {
        for (int seconds = 0; seconds < 25; seconds++) {
            if (pairs.stream()
                    .allMatch(it -> isHealthy(it.one, it.other) && isHealthy(it.other, it.one))) {
                return;
            }
            sendTraffic();
            sendTraffic();
        }
        throw failure("a fault is still reported");
    }

    private static boolean isHealthy(SimulatedPaths from, SimulatedPaths to) {
        PathSnapshot.Path path = from.describe(to);
        return !path.health().isFailure() && path.avoided() == null;
    }

    private void addNodes() {
        int count = chance(35) ? 4 : 3;
        int hub = random.nextInt(count);
        boolean hubListens = chance(65);
        for (int i = 0; i < count; i++) {
            boolean open = i == hub || chance(30);
            SimulatedPaths node =
                    internet.addAtRandom(
                            open ? SimulatedNat.NONE : pick(List.of(SimulatedNat.values())));
            String role = "";
            if (i == hub ? hubListens : open && chance(20)) {
                node.listen(true);
                entryPoints.add(node);
                role = ", entry point";
            } else if (!open && hubListens && chance(30)) {
                filters.add(new Filter(Fault.DROP_UDP, node, null, Direction.BOTH));
                role = ", HTTPS only";
            }
            note(node + role);
            internet.nodes().subList(0, i).forEach(other -> pairs.add(new Pair(other, node)));
        }
        internet.nodes().forEach(SimulatedPaths::readIdleCountersRarely);
        SimulatedGossip.start(internet);
    }

    private boolean drops(IpAddress from, IpAddress to, boolean wireguard, int size) {
        for (Filter filter : filters) {
            if (filter.matches(from, to) && drops(filter.fault, wireguard, size)) {
                return true;
            }
        }
        return false;
    }

    private boolean drops(Fault fault, boolean wireguard, int size) {
        return switch (fault) {
            case DROP_UDP -> true;
            case DROP_WIREGUARD -> wireguard;
            case DROP_HANDSHAKES ->
                    wireguard
                            && (size == WireGuardModel.INITIATION_SIZE
                                    || size == WireGuardModel.RESPONSE_SIZE);
            case DROP_LARGE -> size > 540;
            case HEAVY_LOSS -> chance(70);
            case DROP_RELAY_PORT -> false;
        };
    }

    private boolean isSupported(Pair pair) {
        return connects(pair.one, pair.other)
                || connects(pair.other, pair.one)
                || internet.nodes().stream()
                        .anyMatch(it -> reachesRelay(pair.one, it) && reachesRelay(pair.other, it));
    }

    /// Whether a client reaches a public node, by UDP or over WebSocket.
    private boolean connects(SimulatedPaths client, SimulatedPaths server) {
        return client != server
                && server.nat() == SimulatedNat.NONE
                && (faultsBetween(client, server).stream().allMatch(Fault.DROP_RELAY_PORT::equals)
                        || entryPoints.contains(server));
    }

    private boolean reachesRelay(SimulatedPaths client, SimulatedPaths relay) {
        return connects(client, relay)
                && (faultsBetween(client, relay).isEmpty() || entryPoints.contains(relay));
    }

    private List<Fault> faultsBetween(SimulatedPaths one, SimulatedPaths other) {
        return filters.stream()
                .filter(
                        it ->
                                it.matches(address(one), address(other))
                                        || it.matches(address(other), address(one)))
                .map(Filter::fault)
                .toList();
    }

    private void check(int seconds) {
        long startNanos = internet.nowNanos();
        long endNanos = startNanos + seconds * SECOND + internet.jitter(5 * SECOND);
        List<Pair> supported = pairs.stream().filter(this::isSupported).toList();
        // A filter that drops only handshakes takes effect whenever a session expires.
        boolean delayed = filters.stream().anyMatch(it -> it.fault == Fault.DROP_HANDSHAKES);
        long stallNanos = delayed ? DEADLINE_NANOS : STALL_NANOS;
        while (internet.nowNanos() < endNanos) {
            if (internet.nowNanos() - startNanos < DEADLINE_NANOS) {
                kinds.clear();
            }
            sendTraffic();
            for (Pair pair : supported) {
                long lastNanos =
                        Math.max(
                                transferredNanos.getOrDefault(pair, 0L),
                                startNanos + DEADLINE_NANOS - stallNanos);
                if (internet.nowNanos() - lastNanos > stallNanos) {
                    throw failure("no traffic: " + pair);
                }
                if (isFlapping(pair) || isFlapping(new Pair(pair.other, pair.one))) {
                    throw failure("unstable: " + pair);
                }
            }
        }
    }

    /// A second use of a kind of path can be a trial.
    private boolean isFlapping(Pair pair) {
        List<Object> used = kinds.get(pair);
        return used != null && Collections.frequency(used, used.getLast()) >= 3;
    }

    private AssertionError failure(String what) {
        note("failed");
        return new AssertionError(step + " " + what + "\n" + journal);
    }

    /// Starts a transfer for each pair, and passes half a second.
    private void sendTraffic() {
        pairs.forEach(pair -> transfer(pair, 0));
        internet.pass(SECOND / 2);
        for (Pair pair : pairs) {
            notePath(pair);
            notePath(new Pair(pair.other, pair.one));
        }
    }

    private void transfer(Pair pair, int packet) {
        if (packet == TRANSFER.length) {
            transferredNanos.put(pair, internet.nowNanos());
            return;
        }
        SimulatedPaths from = packet % 2 == 0 ? pair.one : pair.other;
        SimulatedPaths to = packet % 2 == 0 ? pair.other : pair.one;
        from.tunnel(to.id(), TRANSFER[packet], _ -> transfer(pair, packet + 1));
    }

    private void notePath(Pair pair) {
        if (pair.one.isConnectedTo(pair.other)) {
            Object kind = pair.one.path(pair.other).getClass();
            List<Object> used = kinds.computeIfAbsent(pair, _ -> new ArrayList<>());
            if (used.isEmpty() || !used.getLast().equals(kind)) {
                used.add(kind);
            }
        }
        Object path = pair.one.stateOfPath(pair.other);
        if (!path.equals(paths.put(pair, path))) {
            note("  " + pair.one.id().low() + " to " + pair.other.id().low() + ": " + path);
        }
    }

    private void note(String text) {
        journal.append(internet.nowNanos() / (double) SECOND).append(' ').append(text).append('\n');
    }

    private static IpAddress address(SimulatedPaths node) {
        return node.router().address();
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
