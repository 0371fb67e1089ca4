// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.map.EndpointInput;
import warren.cluster.join.InvitationId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.DialStatus;
import warren.control.RefusedException;
import warren.control.text.UserText;

/// Connects to the hosts named by `warren invite --dial`, until each has joined or its invitation
/// has ended. Thread-safe; each attempt runs on its own thread.
///
/// A host needs two connections: one to redeem the invitation, and one to join. This node then runs
/// the join exchange in the usual direction. That tells it where the new node is, even if that node
/// does not know its public address. The same exchange reconnects this node to a host that was a
/// member already. A host is dialed every 3 s for ten minutes, and then every 15 s.
public final class InvitationDialer {
    private static final Logger LOG = System.getLogger(InvitationDialer.class.getName());

    /// For this long, a host is dialed at every [#poll].
    private static final long EAGER_NANOS = TimeUnit.MINUTES.toNanos(10);

    /// The later interval, which is well below [JoinAddress.Inbound#TIMEOUT].
    private static final long SLOW_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(12);

    /// An attempt holds a platform thread for as long as its host is silent.
    private static final int MAX_DIALS = 128;

    /// See [JoinServer#dialHolder].
    public interface Holders {
        boolean dial(HostPort holder, InvitationId id) throws IOException;
    }

    /// Runs the join exchange with the member at an address.
    public interface Members {
        void connectTo(HostPort member) throws IOException;
    }

    /// A worker answers no join exchange.
    public interface Workers {
        /// Tries the tunnel to a worker at this host, and returns whether the tunnel works.
        boolean reach(NodeRecord worker, HostPort at) throws IOException;
    }

    private final NodeCore core;
    private final Workers workers;
    private final Host host;
    private final Holders holders;
    private final Members members;
    private final StateFile<Map<InvitationId, HostPort>> file;
    private final Map<InvitationId, Dial> dials = new LinkedHashMap<>();

    public InvitationDialer(NodeCore core, Holders holders, Members members, Workers workers)
            throws IOException {
        this.workers = workers;
        this.core = core;
        this.host = core.host();
        this.holders = holders;
        this.members = members;
        this.file =
                new StateFile<>(
                        core.files().directory(),
                        NodeFiles.INVITATION_DIALS,
                        Map.of(),
                        DialsFile::parse,
                        DialsFile::encode);
        file.loadUnlessDamaged().forEach((id, target) -> dials.put(id, new Dial(id, target)));
    }

    /// Validates the value of `--dial`. The default port is this node's join port.
    HostPort parseTarget(String text) throws RefusedException {
        HostPort target;
        try {
            target = HostPort.parse(UserText.value(text), core.config().joinPort());
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(
                    "invalid --dial: " + e.getMessage(), "write HOST[:PORT], without a user name");
        }
        EndpointInput.refuseOverlay(target, core.cluster());
        return target;
    }

    /// Changes nothing if the file cannot be written.
    synchronized void add(InvitationId id, HostPort target) throws IOException {
        if (dials.size() >= MAX_DIALS) {
            throw RefusedException.of(
                    "this node is already dialing " + MAX_DIALS + " hosts",
                    "wait until some have joined, or revoke their invitations");
        }
        Map<InvitationId, HostPort> next = targets();
        next.put(id, target);
        file.save(next);
        dials.put(id, new Dial(id, target));
    }

    /// Drops the dials that are over, and starts the attempts that are due.
    synchronized void poll(Function<InvitationId, @Nullable IssuedInvitation> invitations) {
        int before = dials.size();
        for (Dial dial : List.copyOf(dials.values())) {
            IssuedInvitation invitation = invitations.apply(dial.id);
            if (dial.finished || invitation == null || invitation.closed() != null) {
                dials.remove(dial.id);
            } else {
                dial.startIfDue(invitation.usedBy());
            }
        }
        if (dials.size() < before) {
            try {
                file.save(targets());
            } catch (IOException e) { // after a restart, these dials only end once more
                LOG.log(Level.DEBUG, "dials not saved reason={0}", e.getMessage());
            }
        }
    }

    synchronized List<DialStatus> status() {
        return dials.values().stream()
                .map(it -> new DialStatus(it.id.toString(), it.target.toString(), it.lastFailure))
                .toList();
    }

    private Map<InvitationId, HostPort> targets() {
        Map<InvitationId, HostPort> targets = new LinkedHashMap<>();
        dials.forEach((id, dial) -> targets.put(id, dial.target));
        return targets;
    }

    /// The fields that are not volatile belong to the thread that has set `running`.
    private final class Dial {
        final InvitationId id;
        final HostPort target;
        volatile boolean finished;
        volatile @Nullable String lastFailure;
        private final AtomicBoolean running = new AtomicBoolean();
        private volatile long dueNanos = host.nanoTime();
        private long eagerSinceNanos = dueNanos;
        private boolean hasReconnected;

        Dial(InvitationId id, HostPort target) {
            this.id = id;
            this.target = target;
        }

        void startIfDue(List<NodeId> usedBy) {
            if (host.nanoTime() - dueNanos >= 0 && running.compareAndSet(false, true)) {
                host.start("dial", () -> run(usedBy));
            }
        }

        private void run(List<NodeId> usedBy) {
            try {
                attempt(usedBy);
                lastFailure = null;
            } catch (IOException e) {
                String failure = String.valueOf(e.getMessage());
                Level level = failure.equals(lastFailure) ? Level.DEBUG : Level.INFO;
                LOG.log(
                        level,
                        "dial failed, retrying invitation={0} host={1} reason={2}",
                        id,
                        target,
                        failure);
                lastFailure = failure;
            } finally {
                long nowNanos = host.nanoTime();
                dueNanos =
                        nowNanos
                                + (nowNanos - eagerSinceNanos < EAGER_NANOS
                                        ? 0
                                        : SLOW_INTERVAL_NANOS);
                running.set(false);
            }
        }

        private void attempt(List<NodeId> usedBy) throws IOException {
            NodeRecord joined =
                    core.gossip().view().members().stream()
                            .map(Member::record)
                            .filter(it -> usedBy.contains(it.id()))
                            .findFirst()
                            .orElse(null);
            if (joined != null && joined.isWorker()) {
                finished = workers.reach(joined, target);
                // The worker may have missed its welcome.
                if (!finished && !holders.dial(target, id)) {
                    throw new IOException(
                            "the worker has joined, but its tunnel does not answer; open its UDP port");
                }
                return;
            }
            if (joined != null) {
                try {
                    members.connectTo(target);
                    finished = true;
                    return;
                } catch (JoinDialer.NotJoinedException _) {
                    // The node is still starting, or has missed its welcome and waits again.
                }
            }
            if (holders.dial(target, id)) {
                eagerSinceNanos = host.nanoTime();
            } else if (!hasReconnected) {
                // The dial goes on, because that member may be about to leave and join again.
                members.connectTo(target);
                hasReconnected = true;
            }
        }
    }
}
