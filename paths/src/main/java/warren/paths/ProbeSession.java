// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.cluster.probe.MtuSearch;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.wireguard.ReplayWindow;

/// The probe key shared with one peer, and the search for the path MTU, which runs while the tunnel
/// sends to it.
final class ProbeSession {
    /// A peer is busy if the tunnel sends it more than this within a window. Gossip needs less; a
    /// large packet that TCP keeps retransmitting needs more.
    private static final long IDLE_BYTES = 5000;

    /// Lengths of the IP and UDP headers.
    private static final int V4_HEADERS = 28;
    private static final int V6_HEADERS = 48;

    private record Parked(IpAddress address, MtuSearch search) {}

    private PublicKey publicKey;
    private ProbeKey key;
    private ReplayWindow seen = new ReplayWindow();
    private @Nullable Endpoint endpoint;
    private MtuSearch search = new MtuSearch();

    /// The address that the peer had before, and its search. On a lossy path, the tunnel may
    /// alternate between the peer's IPv4 and IPv6 addresses faster than a search can finish.
    private @Nullable Parked parked;

    /// The sizes of the unanswered probes, by counter.
    private final Map<Long, Integer> pending = new HashMap<>();

    /// The counters of the unanswered diagnostic probes. On a slow path, the next probe may be
    /// sent before the reply arrives.
    private final Set<Long> testCounters = Collections.newSetFromMap(BoundedMap.byAge(64));

    private AtomicBoolean testReply = new AtomicBoolean();

    private int reportedMtu;
    private PathTime windowAt;
    private long windowBytes;
    private PathTime busyUntil;
    private PathTime sendingUntil;
    private PathTime turnEndAt;

    ProbeSession(PublicKey publicKey, ProbeKey key, PathTime now) {
        this.publicKey = publicKey;
        this.key = key;
        this.windowAt = now;
        this.busyUntil = now;
        this.sendingUntil = now;
        this.turnEndAt = now;
    }

    /// Updates the peer's endpoint and how much the tunnel has sent to it so far.
    ///
    /// @param uncounted whether traffic may bypass the tunnel's counters, as with VXLAN; the peer
    ///     then counts as busy
    /// @param underlay gives the MTU of the first hop
    void observe(Endpoint at, long sentBytes, boolean uncounted, Underlay underlay, PathTime now) {
        if (endpoint != null && !at.address().equals(endpoint.address())) {
            Parked earlier = parked;
            parked = new Parked(endpoint.address(), search);
            search =
                    earlier != null && earlier.address.equals(at.address())
                            ? earlier.search
                            : new MtuSearch();
            pending.clear();
        }
        endpoint = at;
        boolean sending = sentBytes - windowBytes > IDLE_BYTES;
        if (sending) {
            sendingUntil = now.plus(Timings.MTU_AFTER_TRAFFIC);
        }
        if (sending || uncounted) {
            busyUntil = now.plus(Timings.MTU_AFTER_TRAFFIC);
        }
        if (sending || now.since(windowAt) >= Timings.TRAFFIC_WINDOW) {
            windowAt = now;
            windowBytes = sentBytes;
        }
        if (isBusy(now)) {
            search.ceiling(underlay.mtuTo(at.address()), now.nanos());
        }
    }

    /// Leaves a packet of the agent's own out of the traffic, so that checks make no peer busy.
    void discount(int bytes) {
        windowBytes += bytes;
    }

    /// Like [#isBusy], but judged only by the tunnel's counters.
    boolean isTunnelBusy(PathTime now) {
        return now.isBefore(sendingUntil);
    }

    boolean isBusy(PathTime now) {
        return now.isBefore(busyUntil);
    }

    /// Whether the search for the MTU runs.
    boolean isMeasuring(PathTime now) {
        return isBusy(now) || now.isBefore(turnEndAt);
    }

    /// Runs the search until then, even if the peer is idle.
    void startTurn(PathTime endAt) {
        turnEndAt = endAt;
    }

    PathTime turnEndAt() {
        return turnEndAt;
    }

    /// The peer's WireGuard key, from which [#key] is derived.
    PublicKey publicKey() {
        return publicKey;
    }

    /// Replaces the keys after either node's WireGuard key has changed. The replay window starts
    /// empty: a peer whose clock was set back has a lower counter.
    void rekey(PublicKey newPublicKey, ProbeKey newKey) {
        key.destroy();
        publicKey = newPublicKey;
        key = newKey;
        seen = new ReplayWindow();
    }

    ProbeKey key() {
        return key;
    }

    boolean hasEndpoint() {
        return endpoint != null;
    }

    /// The peer's endpoint. A busy peer always has an endpoint.
    Endpoint endpoint() {
        return Objects.requireNonNull(endpoint);
    }

    /// Returns the MTU of the path, or 0 if it is not known yet.
    int mtu() {
        return search.mtu();
    }

    /// Whether [#mtu] has changed since the last call.
    boolean takeMtuChange() {
        int before = reportedMtu;
        reportedMtu = mtu();
        return reportedMtu != before;
    }

    PathTime dueAt() {
        return new PathTime(search.dueNanos());
    }

    /// Returns the MTU probes to send now.
    ///
    /// @param counter of the first probe; the others count up from it
    /// @param pauseNanos see [MtuSearch#next]
    List<Probe> requests(long counter, PathTime now, long pauseNanos) {
        List<Integer> sizes = search.next(now.nanos(), pauseNanos);
        if (!sizes.isEmpty()) {
            pending.clear();
        }
        int headers = endpoint().address().isV4() ? V4_HEADERS : V6_HEADERS;
        List<Probe> requests = new ArrayList<>();
        for (int size : sizes) {
            long number = counter + requests.size();
            pending.put(number, size);
            requests.add(new Probe(Math.max(size - headers, Probe.LENGTH), number, null));
        }
        return requests;
    }

    /// Records a probe from the peer. Returns false if it is a replay.
    boolean isNew(Probe request) {
        return seen.accept(request.counter());
    }

    /// Returns a flag that is set when the probe with this counter is answered. Concurrent tests
    /// share it.
    AtomicBoolean expectReply(long counter) {
        testCounters.add(counter);
        testReply = testReply.get() ? new AtomicBoolean() : testReply;
        return testReply;
    }

    void answered(Probe answer, PathTime now) {
        if (testCounters.remove(answer.counter())) {
            testReply.set(true);
        }
        Integer size = pending.remove(answer.counter());
        if (size != null) {
            search.answered(size, now.nanos());
        }
    }
}
