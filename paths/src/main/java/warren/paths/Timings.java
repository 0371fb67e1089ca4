// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import java.util.stream.LongStream;

/// The timeouts and intervals of path selection, in nanoseconds of the [PathClock] unless a comment
/// says otherwise. `TimingsTest` states how they must relate to each other, and to the timers of
/// WireGuard and of NATs.
final class Timings {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1000 * MILLISECOND;
    static final long MINUTE = 60 * SECOND;

    // Noticing a fault from the tunnel's counters

    /// How long traffic may go unanswered before a search for another endpoint starts.
    static final long UNANSWERED = 2 * SECOND;

    /// How long a peer counts as busy after the tunnel has sent it something.
    static final long BUSY = 10 * SECOND;

    /// When a handshake is overdue. This is longer than the round trip of almost any path.
    static final long HANDSHAKE = 800 * MILLISECOND;

    /// How long a peer counts as sending data after a large packet has arrived.
    static final long RECEIVING = 4 * SECOND;

    /// How long a live peer is unreachable before a node without NAT looks for relays.
    static final long CUT_OFF = 3 * SECOND;

    // Reporting a silent peer, in the wall clock's time

    /// WireGuard answers every packet within 10 s (whitepaper, section 6.5). A peer whose tunnel
    /// was restarted answers after 15 s, when this node starts a handshake.
    static final long SESSION_SILENCE = 20 * SECOND;

    /// Without a session a handshake is sent, and repeated after 5 s (section 6.4).
    static final long HANDSHAKE_SILENCE = 6 * SECOND;

    /// How often the tunnel sends a keepalive through a NAT. Common NATs forget after 30 s.
    static final long NAT_KEEPALIVE = 25 * SECOND;

    // Searching for an endpoint

    /// The probe interval of a search.
    static final long SEARCH_ROUND = 250 * MILLISECOND;

    /// The probe interval for a peer without traffic. There may be a thousand such peers.
    static final long IDLE_SEARCH_ROUND = 800 * MILLISECOND;

    /// How long direct endpoints have to reply.
    static final long SEARCH = 1500 * MILLISECOND;

    /// The limit instead of [#SEARCH] if a relay is the likely outcome, as on first contact.
    static final long SHORT_SEARCH = 400 * MILLISECOND;

    /// The pause between two searches while no endpoint works.
    static final long SEARCH_PAUSE = 5 * SECOND;

    /// The pauses between searches for a better endpoint. The last value repeats.
    static final List<Long> UPGRADE_PAUSES = seconds(1, 4, 40, 120, 300, 900);

    /// How long a far or failed endpoint that has replied waits for the reply of a better one.
    static final long BETTER_REPLY = 50 * MILLISECOND;

    /// How much longer one end waits before it chooses the endpoint of a new session. If both ends
    /// initiate at once, both handshakes fail, and WireGuard retries only after 5 s.
    static final long HEAD_START = 300 * MILLISECOND;

    /// How long the public endpoint of a peer behind NAT is not probed, while this node looks for a
    /// common relay. Many routers create a conntrack entry for an unsolicited packet, and then map
    /// the peer to a different port.
    static final long RELAY_SEARCH = 3 * SECOND;

    /// How long a new peer behind NAT waits for an endpoint that answers a probe, instead of
    /// guessing. A lost handshake would cost five seconds.
    static final long FIRST_ENDPOINT = 4 * SECOND;

    /// How long the tunnel may take to show an endpoint that was written to it.
    static final long ENDPOINT_WRITE = 2 * SECOND;

    /// How long each endpoint gets traffic while no session comes up.
    static final long CANDIDATE_TURN = 10 * SECOND;

    /// How long a peer may be silent behind a working relay before the next relay is tried.
    static final long RELAY_TURN = 6 * SECOND;

    /// The limit instead of [#RELAY_TURN] for a peer whose agent is down, so that only its tunnel
    /// replies.
    static final long AGENTLESS_TURN = 12 * SECOND;

    // Checking a path

    /// The length of one round of a [TunnelCheck].
    static final long CHECK_ROUND = 500 * MILLISECOND;

    /// The shortest pause between two checks of a peer's tunnel, or of its VXLAN path.
    static final long CHECK_PAUSE = 5 * SECOND;

    /// With many busy or failing peers, each adds this much to the pause between checks.
    static final long CHECK_SHARE = 100 * MILLISECOND;

    /// All idle peers together get one check in this time.
    static final long IDLE_CHECK = 10 * SECOND;

    /// How long the tunnel's counters are read often after an alert was sent or received.
    static final long ALERT = 10 * SECOND;

    /// How long the tunnel's counters are read often after a trial has passed its check.
    static final long TRIAL_OBSERVATION = 2 * SECOND;

    // Retrying a path that has failed its check

    /// The pause before the next trial, by the number of failures. The last value repeats.
    static final List<Long> RETRY_PAUSES = seconds(15, 120, 300, 600);

    /// How long a trial may take to start once it is due. The fault is still reported meanwhile.
    static final long RETRY_WINDOW = 10 * SECOND;

    /// A path that fails again within this time continues its backoff, even if it has worked in
    /// between.
    static final long FAILURE_MEMORY = 15 * MINUTE;

    /// How long the test of one endpoint with [DisguisedProbe]s delays the test of the next.
    static final long FILTER_TEST = SECOND;

    /// The shortest time between two such tests of the same endpoint.
    static final long FILTER_TEST_PAUSE = 5 * SECOND;

    // Relays

    /// How often a registration with a relay is renewed.
    static final long REGISTRATION_REFRESH = 25 * SECOND;

    /// How often a relay that carries traffic is probed, so that a failure shows within seconds.
    static final long BUSY_REGISTRATION_REFRESH = SECOND;

    /// The pause after the first unanswered registration. Each further one adds as much.
    static final long REGISTRATION_RETRY = 300 * MILLISECOND;

    /// That pause over WebSocket, where a probe may wait behind a TCP retransmission.
    static final long WEBSOCKET_REGISTRATION_RETRY = 3 * REGISTRATION_RETRY;

    /// How long a node without NAT keeps its relays after the last use. A peer's reboot is enough
    /// to make a node select relays, and each relay runs a process for as long as it has clients.
    static final long UNUSED_RELAY = 10 * MINUTE;

    // Entry points

    /// How long the entry points are probed after any peer has stopped answering.
    static final long ENTRY_WATCH = 5 * SECOND;

    /// The probe interval for an entry point.
    static final long ENTRY_PROBE = 500 * MILLISECOND;

    /// The probe interval for an entry point that has been silent for long.
    static final long SLOW_ENTRY_PROBE = 5 * SECOND;

    /// The pause after the first test of an entry point over WebSocket. Further tests add as much.
    static final long ENTRY_TEST_PAUSE = 5 * SECOND;

    /// The wait between a passed test and the connection. An agent that is starting passes a test a
    /// little before it answers probes.
    static final long ENTRY_START = SECOND;

    /// How often UDP to an entry point is tried again. That needs no traffic, because the paths to
    /// other peers depend on it.
    static final long UDP_RETRY = 20 * SECOND;

    /// How often a relay's closed UDP port is tried again.
    static final long RELAY_PORT_RETRY = 5 * SECOND;

    /// How long an unused WebSocket connection stays open.
    static final long CONNECTION_LINGER = 30 * SECOND;

    /// The time between two batches of tests of [SpareEntryPoints].
    static final long SPARE_TEST_STEP = SECOND;

    /// How long a former spare has to answer before another may replace it. Its test may have
    /// reached a member that has taken over its URL.
    static final long SPARE_TURN = 10 * SECOND;

    // VXLAN

    /// How long peers may take to learn that this node trusts a subnet. Until then they drop its
    /// VXLAN packets.
    static final long TRUST_SPREAD = 3 * SECOND;

    /// The time between two attempts to open a VXLAN path.
    static final long VXLAN_ATTEMPT = SECOND;

    /// How long attempts are that frequent. After that, the path is reported as blocked.
    static final long VXLAN_BLOCKED = 16 * SECOND;

    /// All VXLAN peers together get one check in this time.
    static final long VXLAN_TURN = 2 * SECOND;

    // MTU discovery

    /// The window in which traffic is counted, to decide whether a path's MTU matters.
    static final long TRAFFIC_WINDOW = 5 * SECOND;

    /// How long a path is measured after its traffic has ended.
    static final long MTU_AFTER_TRAFFIC = 3 * TRAFFIC_WINDOW;

    /// How long a measured MTU is relied on before it is confirmed.
    static final long MTU_PAUSE = 2 * SECOND;

    /// With many busy peers, each adds this much to the pause between measurements.
    static final long MTU_SHARE = 20 * MILLISECOND;

    /// The share of a peer that may use VXLAN. Such a peer counts as busy even when it is idle.
    static final long VXLAN_MTU_SHARE = SECOND;

    /// The gap between two bursts of MTU probes, which lets the socket's buffer drain.
    static final long MTU_BURST_GAP = 10 * MILLISECOND;

    /// Idle paths with a small MTU take turns to be measured, one in this time. `doctor` reports
    /// such a path, so the measurement must not outlast the fault.
    static final long NARROW_PATH_TURN = 5 * SECOND;

    // Overload

    /// How long a path counts as congested after a late reply or a sign of loss.
    static final long CONGESTION_MEMORY = 30 * SECOND;

    /// How often a congested path's budget for checks gains a packet.
    static final long PEER_BUDGET_REFILL = SECOND;

    /// How often the budget that all peers share gains a packet.
    static final long SHARED_BUDGET_REFILL = 200 * MILLISECOND;

    /// The [PathClock] slows down by the typical round trip divided by this, in the host's time. A
    /// geostationary link stays below 2.
    static final long SLOWDOWN_STEP = 400 * MILLISECOND;

    /// How long a peer's round trip counts towards the typical round trip.
    static final long ROUND_TRIP_MEMORY = 15 * SECOND;

    /// How often a slowed clock is adjusted, in the host's time.
    static final long SLOW_CLOCK_WAKE_UP = SECOND;

    // Scheduling

    /// Events this close together cause one run of the [PathFinder].
    static final long EVENT_GATHERING = 2 * MILLISECOND;

    /// The shortest pause between two runs, per peer. A run takes about a twentieth of that.
    static final long RUN_PAUSE_PER_PEER = MILLISECOND / 10;

    /// The longest pause between two runs. Each observation of the tunnel causes a run too, and
    /// observations are at most 5.5 s apart, so a shorter pause would double the work of an idle
    /// node.
    static final long LONGEST_RUN_PAUSE = 6 * SECOND;

    /// The longest pause of MTU discovery.
    static final long IDLE_MTU_WAKE_UP = MINUTE;

    /// The time between two steps of the [DeadPeerSweep].
    static final long SWEEP_STEP = SECOND;

    private Timings() {}

    private static List<Long> seconds(long... values) {
        return LongStream.of(values).mapToObj(it -> it * SECOND).toList();
    }
}
