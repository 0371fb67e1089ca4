// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.ProcessCost;
import warren.lab.Running;
import warren.tunnel.userspace.Crowd;

/// Measures what a sender loses if its traffic goes to many peers instead of one.
///
///     left                                right
///     contender wg0 with N peers ── eth0 ── Crowd: 10.201.0.1 to .N, one a peer;
///     N connections                         10.202.0.1 to .N, all behind the first
///
/// The far end is the same for every contender: a [Crowd], which handles the packets of N peers
/// with one thread per direction. There are always N connections to N addresses, so its work is
/// nearly the same in both cases. Only the number of peers for which the contender seals packets
/// differs. The two cases alternate, so that neither benefits from warmer programs. The loss is the
/// median over these turns.
///
/// Two more measurements follow. One sends small datagrams in turn to a few peers, or to as many
/// targets behind one peer. The other reverses the connections, so that the contender has to open
/// packets.
final class ManyPeers {
    private static final String ONE_EACH = "10.201.";
    private static final String ALL_BEHIND_ONE = "10.202.";
    private static final String OUTSIDE = "10.10.";
    private static final String LEFT_INSIDE = Family.V4.leftInside;
    private static final int FAR_PORT = 52000;
    private static final int TURNS = 5;

    /// The number of targets for datagrams. Each batch of packets contains some for all of them.
    private static final int FEW = 8;

    private static final int WARM_UP_SECONDS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int count;
    private final String congestion;
    private final Path logs;

    ManyPeers(Options options, Path logs) {
        this.count = options.manyPeers();
        this.congestion = options.congestion();
        this.logs = logs;
    }

    Map<Figure, Double> of(Wireguard contender, int seconds) {
        try (Machine left = new Machine("left");
                Machine right = new Machine("right")) {
            Cable.join(left, right);
            Files.createDirectories(logs);
            List<WireguardKeys> keys = WireguardKeys.make(count + 1);
            WireguardKeys own = keys.removeLast();
            openFarEnd(right, keys, own);
            Running running = contender.start(left, logs.resolve("left.log"));
            Wireguard.awaitSocket(left, running);
            openNearEnd(left, keys, own);
            startSink(left);
            startSink(right);
            return measure(left, right, running.pid(), seconds);
        } catch (IOException e) {
            throw new LabException("logs: " + e.getMessage(), e);
        }
    }

    private void startSink(Machine machine) {
        Running sink = machine.start(logs.resolve("sink.log"), load("sink").toArray(String[]::new));
        sink.await("its port", Duration.ofSeconds(20), () -> isListening(machine));
    }

    private Map<Figure, Double> measure(Machine left, Machine right, long pid, int seconds) {
        List<String> toOne = addresses(ALL_BEHIND_ONE);
        List<String> toMany = addresses(ONE_EACH);
        EnumMap<Figure, Double> figures = new EnumMap<>(Figure.class);
        Source source = new Source(left, Family.V4.rightOutside, pid, "source");
        Compared to = compare(source, seconds, toOne, toMany);
        figures.put(Figure.ONE_PEER, to.one.gigabits());
        figures.put(Figure.ONE_PEER_CPU, to.one.cpuPerGigabyte());
        figures.put(Figure.MANY_PEERS, to.many.gigabits());
        figures.put(Figure.MANY_PEERS_CPU, to.many.cpuPerGigabyte());
        figures.put(Figure.MANY_PEERS_LOSS, to.loss);
        figures.put(Figure.MANY_PEERS_RSS, ProcessCost.residentMegabytes(pid));
        int few = Math.min(FEW, count);
        Source turns = new Source(left, Family.V4.rightOutside, pid, "turns");
        Compared inTurn = compare(turns, seconds, toOne.subList(0, few), toMany.subList(0, few));
        figures.put(Figure.TURNS_ONE_PEER, inTurn.one.kilopackets());
        figures.put(Figure.TURNS_ONE_PEER_CPU, inTurn.one.cpuPerPacket());
        figures.put(Figure.TURNS, inTurn.many.kilopackets());
        figures.put(Figure.TURNS_CPU, inTurn.many.cpuPerPacket());
        Source back = new Source(right, Family.V4.leftOutside, pid, "source");
        Compared from = compare(back, seconds, reversed(toOne), reversed(toMany));
        figures.put(Figure.FROM_ONE_PEER, from.one.gigabits());
        figures.put(Figure.FROM_ONE_PEER_CPU, from.one.cpuPerGigabyte());
        figures.put(Figure.FROM_MANY_PEERS, from.many.gigabits());
        figures.put(Figure.FROM_MANY_PEERS_CPU, from.many.cpuPerGigabyte());
        figures.put(Figure.FROM_MANY_PEERS_LOSS, from.loss);
        return figures;
    }

    /// @param loss of throughput with many peers, in percent
    private record Compared(Sent one, Sent many, double loss) {}

    private static Compared compare(
            Source source, int seconds, List<String> oneTargets, List<String> manyTargets) {
        var _ = source.send(WARM_UP_SECONDS, oneTargets);
        var _ = source.send(WARM_UP_SECONDS, manyTargets);
        Sent one = Sent.NOTHING;
        Sent many = Sent.NOTHING;
        List<Double> losses = new ArrayList<>();
        for (int turn = 0; turn < TURNS; turn++) {
            boolean manyFirst = turn % 2 == 1;
            Sent first = source.send(seconds, manyFirst ? manyTargets : oneTargets);
            Sent second = source.send(seconds, manyFirst ? oneTargets : manyTargets);
            Sent toOne = manyFirst ? second : first;
            Sent toMany = manyFirst ? first : second;
            one = one.plus(toOne);
            many = many.plus(toMany);
            losses.add(100 * (1 - toMany.gigabits() / toOne.gigabits()));
        }
        return new Compared(one, many, Objects.requireNonNull(Spread.of(losses)).median());
    }

    /// The same connections in the other direction.
    private static List<String> reversed(List<String> addresses) {
        return addresses.stream().map(from -> from + Load.FROM_TO + LEFT_INSIDE).toList();
    }

    private record Sent(double bytes, double nanos, double cpuSeconds) {
        static final Sent NOTHING = new Sent(0, 0, 0);

        Sent plus(Sent more) {
            return new Sent(bytes + more.bytes, nanos + more.nanos, cpuSeconds + more.cpuSeconds);
        }

        double gigabits() {
            return bytes * 8 / nanos;
        }

        double cpuPerGigabyte() {
            return cpuSeconds / (bytes / 1e9);
        }

        double kilopackets() {
            return bytes / Load.DATAGRAM * 1e6 / nanos;
        }

        /// In microseconds.
        double cpuPerPacket() {
            return cpuSeconds * 1e6 / (bytes / Load.DATAGRAM);
        }
    }

    /// The machine that sends the traffic.
    ///
    /// @param sink the other machine's address outside the tunnel
    /// @param pid the process id of the device under test
    /// @param subcommand the kind of traffic, see [Load]
    private record Source(Machine machine, String sink, long pid, String subcommand) {
        Sent send(int seconds, List<String> targets) {
            List<String> line = load(subcommand, sink, Integer.toString(seconds));
            line.addAll(targets);
            try {
                Process source =
                        new ProcessBuilder(machine.on(line.toArray(String[]::new)))
                                .redirectError(ProcessBuilder.Redirect.INHERIT)
                                .start();
                try (BufferedReader out = source.inputReader(StandardCharsets.UTF_8)) {
                    expect("start", out.readLine());
                    double before = ProcessCost.cpuSeconds(pid);
                    String[] end = expect("end", out.readLine()).split(" ", -1);
                    double cpu = ProcessCost.cpuSeconds(pid) - before;
                    return new Sent(Double.parseDouble(end[1]), Double.parseDouble(end[2]), cpu);
                } finally {
                    source.descendants().forEach(ProcessHandle::destroyForcibly);
                    source.destroyForcibly();
                }
            } catch (IOException e) {
                throw new LabException("the load: " + e.getMessage(), e);
            }
        }
    }

    private static String expect(String word, @Nullable String line) {
        if (line == null || !line.startsWith(word)) {
            throw new LabException("the load ended before it was done: " + line);
        }
        return line;
    }

    /// Starts the peers. Each also has its own outside address, as separate machines would.
    private void openFarEnd(Machine right, List<WireguardKeys> keys, WireguardKeys peer)
            throws IOException {
        StringBuilder secrets = new StringBuilder();
        keys.forEach(key -> secrets.append(key.secret()).append('\n'));
        right.write("/run/keys", secrets.toString());
        String script = "export LOG_LEVEL=error; exec \"$@\" </run/keys";
        List<String> line = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        line.addAll(java(Crowd.class, "wg0", Integer.toString(FAR_PORT), peer.open(), LEFT_INSIDE));
        Path log = logs.resolve("far-end.log");
        Files.deleteIfExists(log);
        Running end = right.start(log, line.toArray(String[]::new));
        end.await("its readiness", TIMEOUT, () -> contains(log, "ready"));
        right.sh(
                """
                ip link set wg0 mtu 1420 up
                ip route add local 10.201.0.0/16 dev lo
                ip route add local 10.202.0.0/16 dev lo
                ip route add local 10.10.0.0/16 dev lo
                ip route add 10.200.0.1/32 dev wg0 congctl %s
                """
                        .formatted(congestion));
    }

    private void openNearEnd(Machine left, List<WireguardKeys> keys, WireguardKeys own) {
        StringBuilder peers = new StringBuilder();
        for (int i = 0; i < count; i++) {
            String inside = address(ONE_EACH, i) + "/32";
            if (i == 0) {
                inside += ", " + ALL_BEHIND_ONE + "0.0/16";
            }
            peers.append(Wireguard.section(keys.get(i), address(OUTSIDE, i), FAR_PORT, inside));
        }
        left.sh("ip route add 10.10.0.0/16 dev eth0");
        Wireguard.configure(left, own, LEFT_INSIDE + "/32", peers.toString());
        for (String inside : List.of("10.201.0.0/16", "10.202.0.0/16")) {
            left.sh("ip route add " + inside + " dev wg0 congctl " + congestion);
        }
    }

    private List<String> addresses(String prefix) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(address(prefix, i));
        }
        return all;
    }

    /// @param prefix the first 16 bits, as text
    static String address(String prefix, int peer) {
        int host = peer + 1;
        return prefix + host / 256 + "." + host % 256;
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException _) { // not created yet: the wait has a time limit
            return false;
        }
    }

    private static List<String> load(String... words) {
        return java(Load.class, words);
    }

    private static List<String> java(Class<?> program, String... words) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                ProcessHandle.current().info().command().orElse("java"),
                                "-XX:+UseSerialGC",
                                "-XX:-UsePerfData", // or it warns if another namespace uses its PID
                                "-Xmx64m",
                                "-Xss512k",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                program.getName()));
        line.addAll(List.of(words));
        return line;
    }

    private static boolean isListening(Machine machine) {
        String port = ":%04X ".formatted(Load.COUNT_PORT);
        try {
            return Files.readString(Path.of("/proc/" + machine.pid() + "/net/tcp6")).contains(port);
        } catch (IOException _) { // the machine is stopping: the wait has a time limit
            return false;
        }
    }
}
