// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.ClusterNames;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.store.NamesFile;

/// This node's copy of the cluster's container names, in gossip and on disk. The file lets a
/// restarted agent answer before it hears a peer. Peers replace whatever is lost, so no failure
/// here stops the node. Public methods may be called from any thread; the others run on the gossip
/// loop.
public final class NameReplica {
    private static final long SAVE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Host host;
    private final Loop loop;
    private final Gossip gossip;
    private final StateFile<List<NamePage>> file;
    private long minRecordSequence;
    private @Nullable List<NamedAddress> unpublished;
    private @Nullable List<NamedAddress> published;
    private boolean outdated;
    private boolean unsaved;
    private long saveNanos;
    private volatile ClusterNames names = ClusterNames.NONE;
    private volatile int omitted;
    private volatile boolean current;
    private volatile boolean confirmed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    NameReplica(Host host, Loop loop, Gossip gossip, NodeFiles files) {
        this.host = host;
        this.loop = loop;
        this.gossip = gossip;
        this.file =
                new StateFile<>(
                        files.directory(),
                        NodeFiles.NAMES,
                        List.of(),
                        NamesFile::parse,
                        NamesFile::encode);
    }

    /// The names that each other node publishes, replaced at each change. Whether it owns their
    /// addresses has not been checked.
    public Map<NodeId, List<NamedAddress>> all() {
        return names.byNode();
    }

    /// See [ClusterNames#incomplete].
    public Set<NodeId> incomplete() {
        return names.incomplete();
    }

    /// Whether [#all] has caught up with a peer since the start. True at once without peers, and
    /// after eight seconds if none answers. Read it before [#all].
    public boolean isCurrent() {
        return current;
    }

    /// Like [#isCurrent], but false for as long as no peer answers.
    public boolean isConfirmed() {
        return confirmed;
    }

    /// @param changed runs on the gossip loop after [#all] or [#isConfirmed] has changed, and must
    /// not block
    public void onChange(Runnable changed) {
        listeners.add(changed);
    }

    /// How many of this node's names gossip has no room for.
    public int omitted() {
        return omitted;
    }

    /// Spreads the names of this node's containers.
    public void publish(List<NamedAddress> own) {
        loop.offer(
                () -> {
                    unpublished = own;
                    publishIfAllowed();
                });
    }

    /// Signs no names until this node has a new record. Their sequence numbers derive from the
    /// record's, so an earlier run with this record may have used them. Call it before the loop
    /// starts.
    public void deferUntilNewRecord() {
        minRecordSequence = gossip.own().sequence() + 1;
    }

    void publishIfAllowed() {
        if (unpublished != null && gossip.own().sequence() >= minRecordSequence) {
            if (!unpublished.equals(published)) {
                omitted = gossip.publishNames(unpublished, host.nanoTime());
                published = unpublished;
            }
            unpublished = null;
            loop.dueBy(gossip.nextDeadline());
        }
    }

    void restore() {
        gossip.restoreNames(file.loadOrEmpty());
        unsaved = false;
        outdated = true;
        refresh();
    }

    /// Notes a change, and returns whether it is the first since the last [#refresh].
    boolean changed() {
        if (!unsaved) {
            unsaved = true;
            saveNanos = host.nanoTime() + SAVE_AFTER_NANOS;
        }
        boolean first = !outdated;
        outdated = true;
        return first;
    }

    /// Publishes what gossip has learned to other threads.
    void refresh() {
        if (outdated) {
            outdated = false;
            names = gossip.names();
            listeners.forEach(Runnable::run);
        }
        current = gossip.areNamesCurrent();
        if (!confirmed && gossip.areNamesConfirmed()) {
            confirmed = true;
            listeners.forEach(Runnable::run);
        }
    }

    void saveIfDue(long nowNanos) {
        if (unsaved && saveNanos - nowNanos <= 0) {
            saveNanos = nowNanos + SAVE_AFTER_NANOS;
            save();
        }
    }

    void save() {
        unsaved = unsaved && !file.trySave(gossip.namePages());
    }
}
