// SPDX-License-Identifier: Apache-2.0
package warren.bench.reconcile;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.KernelPlan;
import warren.agent.machine.kernel.NetlinkKernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.KernelTunnel;
import warren.agent.machine.tunnel.PeerPlan;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.UserspaceTunnel;
import warren.linux.route.Link;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.PrivateKey;

/// `./dev bench reconcile`: a tunnel with many peers and their routes from nothing, one of them
/// changed, all gone. The same by hand, with `wg setconf` and `ip -batch`, is beside it.
public final class ReconcileBenchmark {
    private static final String USAGE =
            """
            usage: ./dev bench reconcile [--peers N] [--rounds N] [--tunnel userspace|kernel]
            """;
    private static final String INTERFACE = "wg0";
    private static final int PASSES = 20;

    private final PrintStream out;
    private final ManyPeers peers;
    private final Tunnel tunnel;
    private final NetlinkKernel kernel;

    private ReconcileBenchmark(PrintStream out, int peers, Tunnel tunnel) throws IOException {
        this.out = out;
        this.peers = ManyPeers.of(peers);
        this.tunnel = tunnel;
        this.kernel = NetlinkKernel.open();
    }

    public static void main(String[] words) throws IOException, InterruptedException {
        int peers = 1000;
        int rounds = 5;
        String kind = "userspace";
        for (int i = 0; i < words.length; i += 2) {
            String value = i + 1 < words.length ? words[i + 1] : "";
            switch (words[i]) {
                case "--peers" -> peers = Integer.parseInt(value);
                case "--rounds" -> rounds = Integer.parseInt(value);
                case "--tunnel" -> kind = value;
                default -> {
                    System.out.print(USAGE);
                    System.exit(words[i].equals("--help") ? 0 : 2);
                }
            }
        }
        Logger.getLogger("").setLevel(Level.WARNING);
        var benchmark = new ReconcileBenchmark(System.out, peers, tunnel(kind));
        benchmark.head(kind);
        for (int i = 0; i < rounds; i++) {
            benchmark.round();
        }
    }

    private static Tunnel tunnel(String kind) throws IOException {
        return kind.equals("kernel")
                ? KernelTunnel.open(INTERFACE)
                : new UserspaceTunnel(
                        INTERFACE,
                        List.of(Objects.requireNonNull(System.getProperty("warren.launcher"))),
                        Path.of("/run/wireguard"),
                        Path.of("/dev/null"));
    }

    private void head(String kind) {
        out.printf(
                "%d peers with a route each, %s tunnel; milliseconds%n%n%12s%12s%12s%12s%12s%n",
                peers.desiredPeers().size(),
                kind,
                "from nothing",
                "by hand",
                "unchanged",
                "one changed",
                "all gone");
    }

    private void round() throws IOException, InterruptedException {
        Tunnel.Found _ = tunnel.ensure();
        tunnel.apply(InterfaceConfig.unchanged().withPrivateKey(key()));
        double made = time(() -> reconcile(peers));
        requireAll();
        ManyPeers moved = peers.withOneMoved();
        double unchanged = 0;
        double changed = 0;
        for (int i = 0;
                i < PASSES;
                i++) { // the last says what an agent takes that has run for a while
            unchanged = time(() -> reconcile(peers));
            changed = time(() -> reconcile(moved));
            reconcile(peers);
        }
        double gone = time(this::remove);

        Tunnel.Found _ = tunnel.ensure();
        double byHand = byHand();
        requireAll();
        remove();
        out.printf(
                Locale.ROOT,
                "%12.1f%12.1f%12.1f%12.1f%12.1f%n",
                made,
                byHand,
                unchanged,
                changed,
                gone);
    }

    private static PrivateKey key() {
        byte[] bytes = new byte[32];
        bytes[0] = 8;
        bytes[31] = 64;
        return new PrivateKey(bytes);
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private static double time(Step step) throws IOException, InterruptedException {
        long start = System.nanoTime();
        step.run();
        return (System.nanoTime() - start) / 1e6;
    }

    /// What a pass does, its questions included.
    private void reconcile(ManyPeers desired) throws IOException {
        InterfaceState state = tunnel.state();
        tunnel.apply(
                InterfaceConfig.unchanged()
                        .withPeers(
                                PeerPlan.changes(
                                        desired.desiredPeers(), state.peers(), Map.of(), true)));
        state.destroy();
        Snapshot snapshot = kernel.snapshot();
        for (Change change :
                KernelPlan.changes(
                        desired.network(link(snapshot)).desiredState(), snapshot, kernel)) {
            kernel.apply(change);
        }
    }

    private static Link link(Snapshot snapshot) {
        return Objects.requireNonNull(snapshot.link(INTERFACE));
    }

    private void requireAll() throws IOException {
        InterfaceState state = tunnel.state();
        int link = link(kernel.snapshot()).index();
        long routes =
                kernel.snapshot().routes().stream()
                        .filter(route -> route.link() == link && route.destination().length() == 26)
                        .count();
        if (state.peers().size() != peers.desiredPeers().size()
                || routes != peers.desiredPeers().size()) {
            throw new IOException(state.peers().size() + " peers and " + routes + " routes");
        }
        state.destroy();
    }

    private void remove() throws IOException, InterruptedException {
        tunnel.remove();
        while (kernel.snapshot().link(INTERFACE) != null) {
            Thread.sleep(1);
        }
    }

    private double byHand() throws IOException, InterruptedException {
        Path config = Files.createTempFile("warren-bench", ".conf");
        Path batch = Files.createTempFile("warren-bench", ".batch");
        try {
            Files.writeString(config, peers.asConfig());
            Files.writeString(batch, peers.asRoutes(INTERFACE));
            return time(
                    () -> {
                        command("wg", "setconf", INTERFACE, config.toString());
                        command("ip", "-batch", batch.toString());
                    });
        } finally {
            Files.delete(config);
            Files.delete(batch);
        }
    }

    private static void command(String... words) throws IOException, InterruptedException {
        if (new ProcessBuilder(words).inheritIO().start().waitFor() != 0) {
            throw new IOException(String.join(" ", words) + " failed");
        }
    }
}
