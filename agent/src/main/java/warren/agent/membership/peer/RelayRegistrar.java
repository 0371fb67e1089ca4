// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.machine.process.ServiceSupervisor;
import warren.agent.machine.process.ServiceSupervisor.State;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.Probe;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.tunnel.relay.RelayOptions;

/// Admits [RelayMembers], and runs the relay process while there are any. Confined to the `paths`
/// loop.
final class RelayRegistrar {

    /// The minimum interval between two challenges to one member.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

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
    private final ServiceSupervisor supervisor =
            new ServiceSupervisor(this::ensure, RelayRegistrar::describe, Duration.ofSeconds(30));
    private final Map<NodeId, Challenge> challenges = new HashMap<>();
    private long usedNanos;
    private boolean needed;
    private boolean ended;

    /// @param directory where the process looks for its file
    /// @param mbit the most to forward, in 10⁶ bits a second
    RelayRegistrar(Host host, Path directory, int mbit) {
        this.host = host;
        this.directory = directory;
        this.members = new RelayMembers(directory, mbit);
        this.usedNanos = host.nanoTime();
    }

    /// Takes over the member list of the previous agent.
    void resume() throws IOException {
        members.load(host.nanoTime());
        if (members.isEmpty()) {
            members.clear(); // an idle relay may be outdated, and is started again on demand
            return;
        }
        try {
            members.save();
        } catch (IOException e) {
            supervisor.report(e);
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
            return supervisor.isRunning();
        } catch (IOException e) {
            supervisor.report(e);
            return false;
        }
    }

    static Diagnosis describe(IOException e) {
        Diagnosis problem =
                ProblemCode.RELAY_FAILED
                        .of("this node cannot relay for nodes behind NAT")
                        .because(PortHolder.UDP.explain(e, RelayOptions.PORT));
        if (!PortHolder.isConflict(e)) {
            problem =
                    problem.fix(
                            "look for the cause in the logs of the agent and the relay",
                            "journalctl -t warren -t warren-relay");
        }
        return problem.fix(
                        "if another program uses UDP " + RelayOptions.PORT + ", stop that program")
                .fix("set `relay = off` in this node's configuration");
    }

    /// Why this node does not relay although it should; null if it does. Thread-safe.
    @Nullable Diagnosis problem() {
        return supervisor.problem();
    }

    /// Keeps the process running while members are listed. Returns when to call again.
    long check(long nowNanos) {
        boolean wasNeeded = needed;
        needed = !members.isEmpty();
        if (needed != wasNeeded) {
            supervisor.requestCheck();
        }
        return supervisor.check(nowNanos);
    }

    private State ensure() throws IOException {
        if (!needed) {
            return State.UNNEEDED;
        }
        members.restore();
        return host.relay(directory) ? State.RUNNING : State.STARTING;
    }

    /// Takes the peers and their keys.
    void update(Map<NodeId, WireguardKeys> peers) {
        long nowNanos = host.nanoTime();
        challenges.keySet().retainAll(peers.keySet());
        members.update(peers, nowNanos);
        try {
            members.save();
            if (members.isEmpty() && nowNanos - usedNanos > IDLE_NANOS) {
                members.clear();
            }
        } catch (IOException e) {
            supervisor.report(e);
        }
    }

    /// Stops the process, if it runs, and admits no more members.
    void end() throws IOException {
        ended = true;
        members.clear();
    }
}
