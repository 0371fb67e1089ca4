// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.ErrnoException;
import warren.net.InterfaceState;
import warren.net.KeyChange;
import warren.net.PeerState;
import warren.net.PublicKey;
import warren.tunnel.uapi.TunnelCounters;
import warren.tunnel.uapi.UapiLine;
import warren.tunnel.uapi.UapiTarget;
import warren.wireguard.Drop;
import warren.wireguard.Outbox;
import warren.wireguard.Peer;
import warren.wireguard.WireguardInterface;

/// Changes a tunnel at run time, because of UAPI requests, the state of its interface, and timers.
/// All changes hold one lock, which the packet loops do not take for packets. Thread-safe.
///
/// | interface | sockets | tunnel |
/// |-----------|---------|--------|
/// | down      | closed  | down   |
/// | not yet up, with port, key and peers | bound, not read | down |
/// | up        | open    | up     |
/// | up, port refused | closed | down, tried again every second |
///
/// A tunnel that gives up root stays down until a request sets its port. It binds that port at
/// once, and keeps the sockets open while the interface is down.
final class InterfaceControl implements UapiTarget {
    /// How late a timer may run, per peer: 20 ms with a thousand peers.
    private static final long TIMER_SLACK_PER_PEER_NANOS = 20_000;

    private static final System.Logger LOG = System.getLogger(InterfaceControl.class.getName());

    private final Object lock = new Object();
    private final WireguardInterface tunnel;
    private final StoredTimestamps timestamps;
    private final TunLink link;
    private final ListenPort listenPort;
    private final TunnelRoutes inner;
    private final LongSupplier nanoClock;

    @GuardedBy("lock")
    private final Sender sender;

    @GuardedBy("lock")
    private final Outbox outbox = new Outbox();

    /// The port that was requested, or that the kernel chose; kept while the sockets are closed.
    @GuardedBy("lock")
    private int port;

    @GuardedBy("lock")
    private int mark;

    /// Whether the timer's thread must bind the port. Sockets belong to the network namespace of
    /// the thread that creates them, and the threads that serve requests may be in another one.
    @GuardedBy("lock")
    private boolean reserving;

    @GuardedBy("lock")
    private final EndpointChecks endpointChecks = new EndpointChecks();

    @GuardedBy("lock")
    private @Nullable Thread timer;

    /// Why the tunnel is down although its interface is up; null otherwise. Retries are silent, but
    /// a request that sets the port gets the error.
    @GuardedBy("lock")
    private @Nullable ErrnoException portError;

    /// Gives up root. Null if the process keeps root, or has already given it up.
    @GuardedBy("lock")
    private @Nullable Runnable dropRoot;

    /// @param dropRoot runs once the port is bound, before anything is received; may be null
    InterfaceControl(
            WireguardInterface tunnel,
            StoredTimestamps timestamps,
            TunLink link,
            ListenPort listenPort,
            TunnelRoutes inner,
            Sender sender,
            LongSupplier nanoClock,
            @Nullable Runnable dropRoot) {
        this.dropRoot = dropRoot;
        this.tunnel = tunnel;
        this.timestamps = timestamps;
        this.link = link;
        this.listenPort = listenPort;
        this.inner = inner;
        this.sender = sender;
        this.nanoClock = nanoClock;
    }

    @Override
    public TunnelCounters counters() {
        Map<String, Long> drops = new HashMap<>();
        for (Drop reason : Drop.values()) {
            drops.put(reason.name().toLowerCase(Locale.ROOT), tunnel.drops().count(reason));
        }
        return new TunnelCounters(tunnel.handshakes(), drops);
    }

    @Override
    public InterfaceState state() {
        synchronized (lock) {
            followInterface();
            List<PeerState> peers = new ArrayList<>();
            for (Peer peer : tunnel.peers()) {
                peers.add(state(peer));
            }
            return new InterfaceState(tunnel.privateKey(), port, mark, peers);
        }
    }

    @Override
    public int apply(List<UapiLine> lines) {
        synchronized (lock) {
            // so that setting the port right after `ip link set up` returns the bind error
            followInterface();
            PeerCursor cursor = new PeerCursor();
            try {
                for (UapiLine line : lines) {
                    apply(line, cursor);
                }
                cursor.settle();
                dropRootIfBound();
                return 0;
            } catch (ErrnoException e) {
                LOG.log(System.Logger.Level.WARNING, "UAPI change refused: {0}", e.getMessage());
                return e.errno();
            } finally {
                drain();
                if (reserving) {
                    LockSupport.unpark(timer);
                }
            }
        }
    }

    @Override
    public int rotate(KeyChange change) {
        synchronized (lock) {
            if (change.privateKey() != null) {
                tunnel.rotatePrivateKey(change.privateKey());
                timestamps.replace(tunnel.publicKey());
            }
            change.peers()
                    .forEach(
                            (from, to) ->
                                    tunnel.rotatePeerKey(from, to, nanoClock.getAsLong(), outbox));
            drain();
            return 0;
        }
    }

    /// Brings sockets and tunnel in line with the interface. Called when it may have changed, and
    /// every second.
    void followInterface() {
        synchronized (lock) {
            boolean wanted = link.refresh();
            if (wanted && !tunnel.isUp() && dropRoot == null) {
                up();
            } else if (!wanted) {
                portError = null;
                if (tunnel.isUp()) {
                    down();
                }
            }
        }
    }

    /// Call it when routes, rules or addresses have changed. Routing then chooses the source
    /// addresses again, until the next datagram from a peer sets one. The timer's thread soon
    /// checks which endpoints are now routed through the tunnel.
    void followRoutes() {
        synchronized (lock) {
            inner.forget();
            if (endpointChecks.request()) { // otherwise the pending check does this too
                tunnel.peers().forEach(Peer::forgetSource);
                LockSupport.unpark(timer);
            }
        }
    }

    /// Runs the timers that are due.
    ///
    /// @return the next deadline
    long onTimer() {
        synchronized (lock) {
            timer = Thread.currentThread();
            List<Peer> peers = tunnel.peers();
            if (reserving && tunnel.publicKey() != null && !peers.isEmpty()) {
                reserve();
            }
            long now = nanoClock.getAsLong();
            if (endpointChecks.takeIfDue(peers.size(), now)) {
                peers.forEach(Peer::forgetSource);
                peers.forEach(Peer::checkEndpoint);
                now = nanoClock.getAsLong();
            }
            long deadline = tunnel.onTimer(now, outbox);
            sender.drain(outbox, link.mtu(), now);
            // Each call visits all peers, so deadlines that lie close together share one.
            long earliest = now + peers.size() * TIMER_SLACK_PER_PEER_NANOS;
            return endpointChecks.dueNanos(deadline - earliest < 0 ? earliest : deadline);
        }
    }

    /// Ends all sessions and closes the sockets.
    void shutDown() {
        synchronized (lock) {
            down();
            listenPort.close();
        }
    }

    /// Runs at the end of a request, which may also have set the key and the firewall mark.
    @GuardedBy("lock")
    private void dropRootIfBound() throws ErrnoException {
        if (dropRoot != null && port != 0) {
            listenPort.pin(port, mark);
            timestamps.keepFileOpen();
            dropRoot.run();
            dropRoot = null;
            followInterface();
        }
    }

    @GuardedBy("lock")
    private void apply(UapiLine line, PeerCursor cursor) throws ErrnoException {
        switch (line) {
            case UapiLine.SetPrivateKey set -> {
                tunnel.setPrivateKey(set.key());
                timestamps.use(tunnel.publicKey());
            }
            case UapiLine.SetListenPort set -> listen(set.port());
            case UapiLine.SetFwmark set -> mark(set.mark());
            case UapiLine.SelectPeer select -> cursor.select(select.key());
            case UapiLine.Flag flag -> apply(flag, cursor);
            case UapiLine.SetPresharedKey _,
                    UapiLine.SetEndpoint _,
                    UapiLine.SetPersistentKeepalive _,
                    UapiLine.AddAllowedIp _,
                    UapiLine.RemoveAllowedIp _ -> {
                Peer peer = cursor.peer();
                if (peer != null) {
                    apply(line, peer);
                }
            }
        }
    }

    @GuardedBy("lock")
    private void apply(UapiLine.Flag flag, PeerCursor cursor) {
        switch (flag) {
            case REPLACE_PEERS -> tunnel.removePeers();
            case UPDATE_ONLY -> cursor.updateOnly();
            case REMOVE -> cursor.remove();
            case REPLACE_ALLOWED_IPS -> {
                Peer peer = cursor.peer();
                if (peer != null) {
                    peer.disallowAll();
                }
            }
            case PROTOCOL_VERSION -> {} // only version 1 exists, and the parser has checked it
        }
    }

    @GuardedBy("lock")
    private void apply(UapiLine line, Peer peer) {
        switch (line) {
            case UapiLine.SetPresharedKey set -> peer.setPresharedKey(set.key());
            case UapiLine.SetEndpoint set ->
                    peer.setEndpoint(set.endpoint(), nanoClock.getAsLong());
            case UapiLine.SetPersistentKeepalive set ->
                    peer.setPersistentKeepalive(set.seconds(), nanoClock.getAsLong(), outbox);
            case UapiLine.AddAllowedIp add -> peer.allow(add.prefix());
            case UapiLine.RemoveAllowedIp remove -> peer.disallow(remove.prefix());
            case UapiLine.SetPrivateKey _,
                    UapiLine.SetListenPort _,
                    UapiLine.SetFwmark _,
                    UapiLine.SelectPeer _,
                    UapiLine.Flag _ ->
                    throw new IllegalStateException("not a line about a peer");
        }
    }

    /// Port 0 lets the kernel choose a new port, like the kernel's WireGuard.
    @GuardedBy("lock")
    private void listen(int wanted) throws ErrnoException {
        if (wanted != 0 && wanted == port) {
            if (portError != null) {
                throw portError;
            }
            return;
        }
        if (dropRoot != null || listenPort.isPinned()) {
            listenPort.bind(wanted, mark);
            port = wanted;
        } else if (tunnel.isUp()) {
            listenPort.open(wanted, mark);
            port = listenPort.number();
            tunnel.peers().forEach(Peer::forgetSource);
        } else {
            port = wanted;
            listenPort.release();
            reserving = wanted != 0;
        }
    }

    /// Binds the port of a tunnel that could answer before its interface is up, so that peers that
    /// are up earlier are not refused. Ignores a port that is not available yet: [#up] tries again.
    @GuardedBy("lock")
    private void reserve() {
        reserving = false;
        try {
            listenPort.bind(port, mark);
        } catch (ErrnoException e) {
            LOG.log(System.Logger.Level.DEBUG, "The port is not free yet: {0}", e.getMessage());
        }
    }

    @GuardedBy("lock")
    private void mark(int wanted) throws ErrnoException {
        listenPort.mark(wanted);
        mark = wanted;
        inner.mark(wanted);
        followRoutes();
    }

    @GuardedBy("lock")
    private void up() {
        reserving = false;
        try {
            listenPort.bind(port, mark);
            portError = null;
        } catch (ErrnoException e) {
            if (portError == null || portError.errno() != e.errno()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The device stays down until its port can be opened: {0}",
                        e.getMessage());
            }
            portError = e;
            return;
        }
        listenPort.startSending(); // the loops may start a handshake as soon as the tunnel is up
        tunnel.up(nanoClock.getAsLong(), outbox);
        listenPort.startReceiving(); // not earlier: the loops would drop the datagrams that waited
        port = listenPort.number();
        drain();
        LOG.log(
                System.Logger.Level.INFO,
                "Interface is up: port={0} mtu={1}",
                Integer.toString(port),
                Integer.toString(link.mtu()));
    }

    @GuardedBy("lock")
    private void down() {
        if (tunnel.isUp()) {
            LOG.log(System.Logger.Level.INFO, "Interface is down");
        }
        tunnel.down();
        listenPort.closeUnlessPinned();
    }

    @GuardedBy("lock")
    private void drain() {
        sender.drain(outbox, link.mtu(), nanoClock.getAsLong());
    }

    private static PeerState state(Peer peer) {
        return new PeerState(
                peer.publicKey(),
                peer.presharedKey(),
                peer.endpoint(),
                peer.lastHandshake(),
                peer.receivedBytes(),
                peer.sentBytes(),
                peer.persistentKeepalive(),
                peer.allowedIps());
    }

    /// The peer to which the lines of a request apply. The first line that needs the peer creates
    /// it, so `update_only` and `remove` never create an unknown one, not even for a moment.
    private final class PeerCursor {
        private @Nullable PublicKey selected;
        private @Nullable Peer peer;
        private boolean created;

        void select(PublicKey key) {
            settle();
            selected = key;
            peer = tunnel.peer(key);
            created = false;
        }

        /// Null if there is no peer to change: the key is our own, or the peer was removed or must
        /// not be created.
        @Nullable Peer peer() {
            if (peer == null && selected != null) {
                peer = tunnel.addPeer(selected);
                created = peer != null;
                selected = null;
            }
            return peer;
        }

        void updateOnly() {
            if (created) {
                remove();
            } else if (peer == null) {
                selected = null;
            }
        }

        void remove() {
            if (peer != null) {
                tunnel.removePeer(peer.publicKey());
            }
            peer = null;
            selected = null;
        }

        void settle() {
            var _ = peer();
        }
    }
}
