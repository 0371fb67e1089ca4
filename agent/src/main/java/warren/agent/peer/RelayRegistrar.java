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

    /// The pause between two checks of where a member is.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// How often to make sure that the process runs.
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// The same while it starts, and after it could not.
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long the process goes on for nobody.
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /// A member's question from an endpoint where it is not listed, and the one that it was asked
    /// there.
    ///
    /// @param request null once it has answered
    private record Challenge(Endpoint at, @Nullable Probe request, long counter, long askedNanos) {}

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

    /// Goes on with the list of an agent before this one.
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

    /// Notes that a member wants to be reached at a new endpoint. Its question may be an old one
    /// that somebody repeats, or the address may be faked, so the member has to answer there first.
    ///
    /// @param counter of the question to send there
    /// @return whether to send it
    boolean challenge(NodeId member, Endpoint at, Probe request, long counter) {
        long nowNanos = host.nanoTime();
        Challenge before = challenges.get(member);
        if (before != null && nowNanos - before.askedNanos < PAUSE_NANOS) {
            return false;
        }
        challenges.put(member, new Challenge(at.withoutSource(), request, counter, nowNanos));
        return true;
    }

    /// Notes a member's answer.
    ///
    /// @return its own question, if this proves where it is
    @Nullable Probe proven(NodeId member, Endpoint from, long counter) {
        Challenge challenge = challenges.get(member);
        if (challenge == null
                || challenge.counter != counter
                || !challenge.at.equals(from.withoutSource())) {
            return null;
        }
        challenges.put(member, new Challenge(challenge.at, null, counter, challenge.askedNanos));
        return challenge.request;
    }

    /// Lists a member where it has answered, or notes that it is still there.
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
                        "this node cannot relay for nodes behind NAT: " + e.getMessage(),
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

    /// Makes sure that the process runs for those on the list. Returns when to call again.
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
            if (members.isEmpty() && nowNanos - usedNanos > IDLE_NANOS) {
                stop();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /// Ends the process, if one runs, and admits nobody any more.
    void end() throws IOException {
        ended = true;
        stop();
    }

    private void stop() throws IOException {
        running = false;
        members.clear();
    }

    boolean isRunning() {
        return running;
    }
}
