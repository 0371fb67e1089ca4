// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import warren.linux.tun.TunPipe;
import warren.linux.tun.VnetHeader;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.cipher.AeadChoice;
import warren.tunnel.cipher.NativeCurves;
import warren.tunnel.uapi.UapiClient;
import warren.tunnel.userspace.Offloads;
import warren.tunnel.userspace.TunnelOptions;
import warren.tunnel.userspace.UserspaceInterface;
import warren.wireguard.Aead;
import warren.wireguard.X25519;

/// The training run that fills the AOT cache of the tunnel process, once per build. Two tunnels of
/// this process send each other every kind of packet over loopback, so that the cache holds the
/// startup and handshake classes, and the JVM's profile of the packet loops.
///
/// Needs no privileges: the tunnels are [TunPipe]s. It runs until C2 has compiled the loops.
public final class WireguardTraining {
    private static final int SECONDS = 4;

    /// A pause while a pipe is full, which leaves the processors to the tunnels and the compilers.
    private static final long BUSY_NANOS = 200_000;

    private static final long FIRST_PACKET_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int HANDSHAKE_MILLIS = 10;
    private static final int HANDSHAKE_TRIES = 2000;

    /// The prefixes of [TrainingTraffic], and others that give the trie some depth.
    private static final List<IpPrefix> ALLOWED_IPS =
            Stream.of("10.0.0.1/32", "10.0.0.2/32", "10.0.1.0/24", "fd00::/120", "fd01::1/128")
                    .map(IpPrefix::parse)
                    .toList();

    private WireguardTraining() {}

    public static void main(String[] words) throws IOException, InterruptedException {
        WireguardProcess.run(
                new String[] {"--version"},
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                System.err);
        TunnelLog.configure(null, System.err);
        NativeCurves.install();
        train(TimeUnit.SECONDS.toNanos(SECONDS));
    }

    /// @throws IOException if no packet arrives
    static void train(long nanos) throws IOException, InterruptedException {
        run(AeadChoice.choose(null), nanos);
    }

    /// Runs one handshake, so that a tunnel that replaces another has its code loaded beforehand.
    static void warmUp(TunnelOptions options) {
        try {
            run(options.aead(), 0);
        } catch (IOException e) {
            System.getLogger(WireguardTraining.class.getName())
                    .log(System.Logger.Level.WARNING, "Warm-up failed: {0}", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(Aead aead, long nanos) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("warren-training-");
        try (TunPipe left = TunPipe.open("train0");
                TunPipe right = TunPipe.open("train1");
                UserspaceInterface a = start(directory, "train0", left, aead, true);
                UserspaceInterface b = start(directory, "train1", right, aead, false)) {
            configure(directory);
            awaitSession(left, right);
            if (nanos == 0) {
                return;
            }
            long end = System.nanoTime() + nanos;
            Thread other = Thread.ofPlatform().daemon().start(() -> carry(left, right, end));
            long arrived = carry(right, left, end);
            other.join();
            if (arrived == 0 || !a.isRunning() || !b.isRunning()) {
                throw new IOException("no packet passed between the devices");
            }
        } finally {
            try (var files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    /// @param shared whether one thread serves both directions
    private static UserspaceInterface start(
            Path directory, String name, TunPipe pipe, Aead aead, boolean shared)
            throws IOException {
        var options = new TunnelOptions(name, aead, Offloads.ALL, 1, shared, directory, directory);
        return UserspaceInterface.start(options, pipe::tun);
    }

    private static void configure(Path directory) throws IOException {
        List<PrivateKey> keys = List.of(key(1), key(2));
        List<UapiClient> clients =
                List.of(
                        new UapiClient(directory.resolve("train0.sock")),
                        new UapiClient(directory.resolve("train1.sock")));
        for (int i = 0; i < 2; i++) {
            InterfaceConfig own = InterfaceConfig.unchanged().withPrivateKey(keys.get(i));
            clients.get(i).set(own.withListenPort(0).replacingPeers());
        }
        for (int i = 0; i < 2; i++) {
            PublicKey peer = new X25519().publicKey(keys.get(1 - i));
            int port = clients.get(1 - i).get().listenPort();
            clients.get(i)
                    .set(
                            InterfaceConfig.unchanged()
                                    .withPeer(
                                            PeerConfig.of(peer)
                                                    .withEndpoint(
                                                            Endpoint.of(
                                                                    IpAddress.parse("127.0.0.1"),
                                                                    port))
                                                    .withAllowedIps(ALLOWED_IPS)));
        }
    }

    private static void awaitSession(TunPipe from, TunPipe to)
            throws IOException, InterruptedException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment packet = TrainingTraffic.syn(arena);
            MemorySegment arrived = arena.allocate(packet.byteSize());
            for (int i = 0; i < HANDSHAKE_TRIES; i++) {
                var _ = from.give(packet, (int) packet.byteSize());
                TimeUnit.MILLISECONDS.sleep(HANDSHAKE_MILLIS);
                if (to.take(arrived) > 0) {
                    return;
                }
            }
        }
        throw new IOException("the devices established no session");
    }

    private static PrivateKey key(int seed) { // a fixed key: it protects nothing
        byte[] bytes = new byte[X25519.LENGTH];
        bytes[0] = (byte) (8 * seed);
        bytes[X25519.LENGTH - 1] = 64;
        return new PrivateKey(bytes);
    }

    /// Writes packets to one tunnel and reads what arrives at the other, until `end`. On a busy
    /// machine, it waits beyond that for the first one.
    ///
    /// @return how many arrived
    private static long carry(TunPipe from, TunPipe to, long end) {
        try (Arena arena = Arena.ofConfined()) {
            List<MemorySegment> packets = TrainingTraffic.packets(arena);
            MemorySegment arrived = arena.allocate(VnetHeader.LENGTH + 65535L, Long.BYTES);
            long count = 0;
            for (int next = 0; System.nanoTime() - end < (count == 0 ? FIRST_PACKET_NANOS : 0); ) {
                MemorySegment packet = packets.get(next);
                if (from.give(packet, (int) packet.byteSize())) {
                    next = (next + 1) % packets.size();
                } else {
                    LockSupport.parkNanos(BUSY_NANOS);
                }
                while (to.take(arrived) > 0) {
                    count++;
                }
            }
            return count;
        }
    }
}
