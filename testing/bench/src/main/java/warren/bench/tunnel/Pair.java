// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import warren.lab.Command;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.ProcessCost;
import warren.lab.Resources;
import warren.lab.Running;

/// The two running ends of one contender, and the tests on them. Each test runs on the pairs of all
/// contenders in turn, so that compared results were measured only seconds apart.
final class Pair implements AutoCloseable {
    /// Also the warm-up: the JIT compiles for the first two or three seconds.
    private static final int RAMP_SECONDS = 8;

    private static final int PINGS = 1000;

    private final Machine left;
    private final Machine right;
    private final int seconds;
    private final Server server;
    private final Contender.Tunnel tunnel;
    private final EnumMap<Figure, Double> figures = new EnumMap<>(Figure.class);
    private List<Double> ramp = List.of();

    private Pair(Machine left, Machine right, Contender contender, Options options, Path logs)
            throws IOException {
        this.left = left;
        this.right = right;
        this.seconds = options.seconds();
        Cable.join(left, right);
        Files.createDirectories(logs);
        this.server = new Server(right, right.start(logs.resolve("iperf.log"), "iperf3", "-s"));
        server.await();
        long start = System.nanoTime();
        this.tunnel = contender.open(left, right, options.family(), logs);
        left.run("ping", "-qn", "-i0.02", "-c1", "-w10", tunnel.target()).orFail();
        figures.put(Figure.FIRST_PING, (System.nanoTime() - start) / 1e6);
        Cable.controlCongestion(left, options.family(), options.congestion());
        Cable.controlCongestion(right, options.family(), options.congestion());
    }

    /// Starts both ends and waits for the first ping.
    ///
    /// @param logs a folder for the programs' output
    static Pair open(Contender contender, Options options, Path logs) {
        Machine left = new Machine("left");
        Machine right = null;
        try {
            right = new Machine("right");
            return new Pair(left, right, contender, options, logs);
        } catch (LabException | IOException e) {
            Resources.closeAll(right == null ? List.of(left) : List.of(left, right));
            throw new LabException(contender.name() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        Resources.closeAll(List.of(left, right));
    }

    /// The results so far.
    Map<Figure, Double> figures() {
        return Map.copyOf(figures);
    }

    /// Gbit/s of one stream in each half second after the first ping.
    List<Double> ramp() {
        return ramp;
    }

    /// `iperf3 -s`, which opens its port again after each test.
    private record Server(Machine machine, Running running) {
        void await() {
            running.await("its port", Duration.ofSeconds(10), this::isListening);
        }

        private boolean isListening() {
            try {
                // 5201 in hexadecimal, state LISTEN
                return Files.readString(Path.of("/proc/" + machine.pid() + "/net/tcp6"))
                        .lines()
                        .anyMatch(line -> line.contains(":1451 ") && line.contains(" 0A "));
            } catch (IOException _) { // the machine is stopping: the wait has a time limit
                return false;
            }
        }
    }

    /// The tests of a pair, in this order.
    enum Test {
        RAMP("ramp"),
        TCP("tcp"),
        TCP_4("tcp, 4 streams"),
        TCP_REVERSE("tcp, reverse"),
        UDP_64("udp 64"),
        UDP_1372("udp 1372"),
        PING("ping"),
        MEMORY("memory");

        final String title;

        Test(String title) {
            this.title = title;
        }
    }

    /// @throws LabException if the test failed; its results are then missing
    void run(Test test) {
        switch (test) {
            case RAMP -> warmUp();
            case TCP -> tcp();
            case TCP_4 -> figures.put(Figure.TCP_4, iperf(seconds, "-P", "4").gigabits());
            case TCP_REVERSE -> figures.put(Figure.TCP_REVERSE, iperf(seconds, "-R").gigabits());
            case UDP_64 -> smallDatagrams();
            case UDP_1372 ->
                    figures.put(
                            Figure.UDP_1372,
                            iperf(seconds, "-u", "-b", "0", "-l", "1372").gigabits());
            case PING -> ping();
            case MEMORY -> memory();
        }
    }

    private void warmUp() {
        ramp =
                iperf(RAMP_SECONDS, "-i", "0.5").intervals().stream()
                        .limit(2 * RAMP_SECONDS)
                        .map(bits -> bits / 1e9)
                        .toList();
        figures.put(Figure.FIRST_SECOND, (ramp.get(0) + ramp.get(1)) / 2);
    }

    private void tcp() {
        Cpu before = cpu();
        Iperf result = iperf(seconds);
        Cpu used = cpu().minus(before);
        figures.put(Figure.TCP_1, result.gigabits());
        if (tunnel.ends().isPresent()) {
            figures.put(Figure.TCP_CPU_SEND, used.left() / result.gigabytes());
            figures.put(Figure.TCP_CPU_RECEIVE, used.right() / result.gigabytes());
            figures.put(Figure.TCP_CPU, (used.left() + used.right()) / result.gigabytes());
        }
    }

    private void smallDatagrams() {
        Cpu before = cpu();
        Iperf result = iperf(seconds, "-u", "-b", "0", "-l", "64");
        Cpu used = cpu().minus(before);
        figures.put(Figure.UDP_64, result.kilopacketsPerSecond());
        if (tunnel.ends().isPresent()) {
            figures.put(Figure.UDP_64_CPU_SEND, used.left() / result.packets() * 1e6);
            figures.put(Figure.UDP_64_CPU_RECEIVE, used.right() / result.packets() * 1e6);
        }
    }

    private void ping() {
        PingTimes times =
                PingTimes.parse(
                        left.run("ping", "-n", "-i0.002", "-c" + PINGS, tunnel.target())
                                .orFail()
                                .out());
        figures.put(Figure.PING_MEDIAN, times.quantile(0.5));
        figures.put(Figure.PING_P99, times.quantile(0.99));
    }

    private void memory() {
        if (tunnel.ends().isEmpty()) {
            return;
        }
        Contender.Ends ends = tunnel.ends().get();
        figures.put(
                Figure.RSS,
                Math.max(
                        ProcessCost.residentMegabytes(ends.left()),
                        ProcessCost.residentMegabytes(ends.right())));
        figures.put(
                Figure.PSS,
                Math.max(
                        ProcessCost.proportionalMegabytes(ends.left()),
                        ProcessCost.proportionalMegabytes(ends.right())));
    }

    /// Runs iperf3 with one TCP stream, unless `more` says otherwise. Tries a second time if the
    /// server had just closed its port between two tests.
    private Iperf iperf(int duration, String... more) {
        List<String> line = new ArrayList<>(List.of("iperf3", "-J", "--connect-timeout", "3000"));
        line.addAll(List.of("-c", tunnel.target(), "-t", Integer.toString(duration)));
        line.addAll(Arrays.asList(more));
        String out = iperf(duration, line);
        return Iperf.parse(out.contains("unable to connect") ? iperf(duration, line) : out);
    }

    private String iperf(int duration, List<String> line) {
        server.await();
        return Command.run(
                        left.on(line.toArray(String[]::new)),
                        "",
                        Duration.ofSeconds(duration + 20L))
                .out();
    }

    private record Cpu(double left, double right) {
        Cpu minus(Cpu before) {
            return new Cpu(left - before.left, right - before.right);
        }
    }

    private Cpu cpu() {
        Optional<Contender.Ends> ends = tunnel.ends();
        return ends.isEmpty()
                ? new Cpu(0, 0)
                : new Cpu(
                        ProcessCost.cpuSeconds(ends.get().left()),
                        ProcessCost.cpuSeconds(ends.get().right()));
    }
}
