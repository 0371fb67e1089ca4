// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;
import warren.tunnel.uapi.UapiServer;
import warren.tunnel.uapi.UapiSocket;
import warren.wireguard.WireguardInterface;

/// One running userspace WireGuard interface: TUN device, sockets, packet loops, timer and UAPI.
/// [#start] assembles it. The first [Shutdown.Reason] stops it; then the thread that calls [#close]
/// tears it down.
///
/// | thread      | owns                                   |
/// |-------------|----------------------------------------|
/// | `wg0-tx`    | TUN to UDP: one batch, one sender      |
/// | `wg0-rx`    | UDP to TUN: one batch, one sender      |
/// | `wg0-tx1` … | the same for further lanes             |
/// | `wg0-io`    | what `-tx` and `-rx` own, in their     |
/// |             | place where one thread serves both     |
/// | `wg0-timer` | nothing; works under the control lock  |
/// | `wg0-link`  | the rtnetlink monitor                  |
/// | virtual     | one UAPI connection each               |
///
/// Threads other than the packet loops use the first lane when they seal a packet.
///
/// The lock of `InterfaceControl` is the outermost. The locks that `WireguardInterface` lists
/// follow, with that of `StoredTimestamps` between `PeerHandshake` and `KeypairSlots`. The netlink
/// socket of `TunnelRoutes` is the innermost. `SendErrors`, `EventFd` and `IpsecMb` have leaf
/// locks, and a loop holds the read lock of `LaneSocket` for one system call.
public final class UserspaceInterface implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(UserspaceInterface.class.getName());

    /// Closing takes milliseconds. After this time the process exits anyway.
    private static final int CLOSE_SECONDS = 5;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Arena arena = Arena.ofShared();
    private final Shutdown shutdown = new Shutdown();
    private final List<Thread> loops = new ArrayList<>();
    private final Tun tun;
    private final List<Lane> lanes;
    private final InterfaceControl control;
    private final TunnelRoutes inner;
    private final LinkWatch watch;
    private final Thread timer;

    /// The options in effect, for the log.
    private final String summary;

    /// Null until everything else is ready; set before any other thread sees the tunnel.
    private @Nullable UapiServer server;

    /// Runs a tunnel on an interface that `source` creates. The socket appears last: from then on,
    /// a client may do anything with the interface, even move it to another network namespace.
    ///
    /// @throws IOException if the interface or its socket cannot be created; nothing is left behind
    public static UserspaceInterface start(TunnelOptions options, TunSource source)
            throws IOException {
        return start(options, source, null);
    }

    /// @param dropRoot if not null, runs when a request has first set the port, and before the
    ///     tunnel receives anything. The port and the firewall mark cannot change afterwards
    public static UserspaceInterface start(
            TunnelOptions options, TunSource source, @Nullable Runnable dropRoot)
            throws IOException {
        UapiSocket.refuseRunning(options.socketDirectory(), options.name());
        Tun tun = source.open();
        UserspaceInterface tunnel;
        try {
            tunnel = new UserspaceInterface(options, tun, dropRoot);
        } catch (IOException e) {
            tun.close();
            throw e;
        }
        try {
            tunnel.answer(options);
            return tunnel;
        } catch (IOException e) {
            tunnel.close();
            throw e;
        }
    }

    @FunctionalInterface
    public interface TunSource {
        Tun open() throws IOException;
    }

    private UserspaceInterface(TunnelOptions options, Tun tun, @Nullable Runnable dropRoot)
            throws IOException {
        this.tun = tun;
        Offloads offloads = options.offloads().turnOn(tun);
        this.lanes = Lane.of(tun, offloads.gro());
        List<LaneSocket> sockets = lanes.stream().map(Lane::socket).toList();
        SendErrors sendErrors = new SendErrors();
        TunLink link = new TunLink(tun, shutdown);
        SecureRandom random = new SecureRandom();
        StoredTimestamps timestamps =
                new StoredTimestamps(InstantSource.system(), options.stateDirectory());
        WireguardInterface tunnel =
                new WireguardInterface(
                        options.aead(),
                        lanes.size(),
                        random::nextBytes,
                        timestamps,
                        InstantSource.system());
        int index = link.index();
        this.inner = TunnelRoutes.open(index);
        tunnel.avoid(inner);
        Sender sender = new Sender(arena, sockets.getFirst(), sendErrors, offloads.gso());
        ListenPort port = new ListenPort(sockets);
        this.control =
                new InterfaceControl(
                        tunnel, timestamps, link, port, inner, sender, System::nanoTime, dropRoot);
        TunnelParts parts =
                new TunnelParts(
                        tunnel, control, link, sendErrors, shutdown, offloads, System::nanoTime);
        List<PacketLoops> packetLoops =
                lanes.stream().map(lane -> new PacketLoops(arena, parts, lane)).toList();
        this.watch = LinkWatch.open(control, index);
        TimerLoop clock = new TimerLoop(control, shutdown, System::nanoTime);
        boolean shared = options.shared() && lanes.size() == 1;
        packetLoops.forEach(pair -> start(pair, options.name(), shared));
        loop(options.name() + "-link", watch::run);
        this.timer = loop(options.name() + "-timer", clock::run);
        this.summary =
                "interface="
                        + options.name()
                        + " mtu="
                        + link.mtu()
                        + " aead="
                        + options.aead().name()
                        + " offloads="
                        + offloads
                        + " queues="
                        + (shared ? "shared" : Integer.toString(lanes.size()));
    }

    private void answer(TunnelOptions options) throws IOException {
        UapiSocket socket = UapiSocket.open(options.socketDirectory(), options.name());
        try {
            server =
                    UapiServer.start(
                            socket,
                            control,
                            () -> shutdown.because(Shutdown.Reason.SOCKET_REMOVED));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        LOG.log(
                System.Logger.Level.INFO,
                "Tunnel is ready: {0} socket={1}",
                summary,
                socket.path());
    }

    /// Asks the tunnel to stop; returns at once.
    public void stop() {
        shutdown.because(Shutdown.Reason.STOPPED);
    }

    public boolean isRunning() {
        return !shutdown.isDue();
    }

    /// Waits until the tunnel has a reason to stop.
    public Shutdown.Reason await() {
        return shutdown.await();
    }

    /// Tears everything down: UAPI first, so that no request changes a tunnel that is going down,
    /// then loops, sockets and the interface. Returns when nothing is left.
    @Override
    public void close() throws IOException {
        shutdown.because(Shutdown.Reason.STOPPED);
        if (server != null) {
            server.close();
        }
        watch.close();
        lanes.forEach(Lane::wake);
        LockSupport.unpark(timer);
        loops.forEach(UserspaceInterface::join);
        control.shutDown();
        lanes.forEach(Lane::close);
        inner.close();
        tun.close();
        arena.close();
        closed.countDown();
    }

    /// Waits until another thread has torn everything down, but only a few seconds.
    public void awaitClosed() {
        try {
            var _ = closed.await(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void start(PacketLoops pair, String name, boolean shared) {
        if (shared) {
            var both = new SharedLoop(pair.transmit, pair.receive, shutdown, pair.lane);
            loop(name + "-io", both::run);
        } else {
            loop(name + "-tx" + pair.suffix, pair.transmit::run);
            loop(name + "-rx" + pair.suffix, pair.receive::run);
        }
    }

    private Thread loop(String name, Loop body) {
        Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> runLoop(body));
        loops.add(thread);
        thread.start();
        return thread;
    }

    private void runLoop(Loop body) {
        try {
            body.run();
        } catch (ErrnoException e) {
            if (!interfaceIsGone()) {
                LOG.log(System.Logger.Level.ERROR, "A packet loop failed", e);
                shutdown.because(Shutdown.Reason.FAILED);
            }
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "A packet loop failed", e);
            shutdown.because(Shutdown.Reason.FAILED);
            throw e;
        }
    }

    private boolean interfaceIsGone() {
        try {
            tun.name();
            return false;
        } catch (ErrnoException _) { // the interface was deleted
            shutdown.because(Shutdown.Reason.INTERFACE_DELETED);
            return true;
        }
    }

    private static void join(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// The loops of one lane, not yet running.
    private static final class PacketLoops {
        private final Lane lane;
        private final String suffix;
        private final TransmitLoop transmit;
        private final ReceiveLoop receive;

        PacketLoops(Arena arena, TunnelParts parts, Lane lane) {
            this.lane = lane;
            suffix = lane.number() == 0 ? "" : Integer.toString(lane.number());
            transmit = new TransmitLoop(arena, parts, lane);
            receive = new ReceiveLoop(arena, parts, lane);
        }
    }

    /// The work of one thread of the tunnel, until the tunnel stops.
    @FunctionalInterface
    private interface Loop {
        void run() throws ErrnoException;
    }
}
