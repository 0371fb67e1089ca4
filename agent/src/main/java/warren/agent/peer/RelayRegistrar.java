// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.agent.kernel.PortHolder;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.Probe;
import warren.control.Finding;
import warren.net.Endpoint;
import warren.tunnel.relay.RelayOptions;

/// Admits [RelayMembers], and runs the relay process while there are any. Confined to the `paths`
/// loop.
final class RelayRegistrar {
    private static final Logger LOG = System.getLogger(RelayRegistrar.class.getName());

    /// The minimum interval between two challenges to one member.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// How often to check that the process runs.
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// The same while it starts, and after it has failed.
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long the process keeps running without members.
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /// A member's registration from an unlisted endpoint, and the counter of the probe that was
    /// sent there to verify it.
    ///
    /// @param request the registration; null once the member has replied
    private record Challenge(Endpoint at, @Nullable Probe request, long counter, long sentNanos) {}

    private final Host host;
    private final Path directory;
    private final RelayMembers members;
    private final Map<NodeId, Challenge> challenges = new HashMap<>();
    private long usedNanos;
    private long checkNanos;
    private boolean running;
    private boolean ended;
    private volatile @Nullable Finding problem;

    /// @param directory where the process looks for its file
    /// @param mbit the most to forward, in 10⁶ bits a second
    RelayRegistrar(Host host, Path directory, int mbit) {
        this.host = host;
        this.directory = directory;
        this.members = new RelayMembers(directory, mbit);
        this.usedNanos = host.nanoTime();
        this.checkNanos = usedNanos;
    }

    /// Takes over the member list of the previous agent.
    void resume() throws IOException {
        members.load(host.nanoTime());
        if (members.isEmpty()) {
            stop(); // an idle relay may be outdated, and is started again on demand
            return;
        }
        try {
            members.save();
        } catch (IOException e) {
            fail(e);
        }
    }

    boolean isListed(NodeId member, Endpoint at) {
        Endpoint listed = endpoint(member);
        return listed != null && listed.withoutSource().equals(at.withoutSource());
    }

    @Nullable Endpoint endpoint(NodeId member) {
        return members.endpoint(member);
    }

    /// Notes a registration from a new endpoint. It may be replayed or spoofed, so the member must
    /// first reply to a probe there.
    ///
    /// @param counter of the probe to send there
    /// @return whether to send it
    boolean challenge(NodeId member, Endpoint at, Probe request, long counter) {
        long nowNanos = host.nanoTime();
        Challenge before = challenges.get(member);
        if (before != null && nowNanos - before.sentNanos < PAUSE_NANOS) {
            return false;
        }
        challenges.put(member, new Challenge(at.withoutSource(), request, counter, nowNanos));
        return true;
    }

    /// Handles a member's reply to a challenge.
    ///
    /// @return its registration, if the reply verifies the endpoint
    @Nullable Probe proven(NodeId member, Endpoint from, long counter) {
        Challenge challenge = challenges.get(member);
        if (challenge == null
                || challenge.counter != counter
                || !challenge.at.equals(from.withoutSource())) {
            return null;
        }
        challenges.put(member, new Challenge(challenge.at, null, counter, challenge.sentNanos));
        return challenge.request;
    }

    /// Lists a member at a verified endpoint, or refreshes its entry.
    ///
    /// @return whether its datagrams are forwarded now
    boolean admit(NodeId member, Endpoint from) {
        long nowNanos = host.nanoTime();
        usedNanos = nowNanos;

        if (ended) {
            return false;
        }
        members.put(member, from, nowNanos);
        try {
            members.save();
            return running;
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    private void fail(IOException e) {
        Finding found =
                ProblemCode.RELAY_FAILED.of(
                        "this node cannot relay for nodes behind NAT: "
                                + PortHolder.UDP.explain(e, RelayOptions.PORT),
                        "free UDP "
                                + RelayOptions.PORT
                                + ", or set `relay = off` in its configuration");
        if (!found.equals(problem)) {
            LOG.log(Level.WARNING, "relay is not running reason={0}", e.getMessage());
        }
        problem = found;
    }

    /// Why this node does not relay although it should; null if it does. Thread-safe.
    @Nullable Finding problem() {
        return problem;
    }

    /// Keeps the process running while members are listed. Returns when to call again.
    long check(long nowNanos) {
        if (members.isEmpty()) {
            return nowNanos + TimeUnit.MINUTES.toNanos(1);
        }
        if (checkNanos - nowNanos <= 0) {
            try {
                running = host.relay(directory);
                problem = running ? null : problem;
                checkNanos = nowNanos + (running ? CHECK_NANOS : START_NANOS);
            } catch (IOException e) {
                running = false;
                fail(e);
                checkNanos = nowNanos + RETRY_NANOS;
            }
        }
        return checkNanos;
    }

    /// Takes the peers and their keys.
    void update(Map<NodeId, WireguardKeys> peers) {
        long nowNanos = host.nanoTime();
        challenges.keySet().retainAll(peers.keySet());
        members.update(peers, nowNanos);
        try {
            members.save();
            if (members.isEmpty()) {
                problem = null; // no member needs the relay, and the next registration tries again
                if (nowNanos - usedNanos > IDLE_NANOS) {
                    stop();
                }
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /// Stops the process, if it runs, and admits no more members.
    void end() throws IOException {
        ended = true;
        stop();
    }

    private void stop() throws IOException {
        running = false;
        members.clear();
    }
}
