// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.cluster.gossip.Gossip;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeId;

/// This node's copy of the network table, in gossip and on disk. Public methods may be called from
/// any thread; the others run on the gossip loop.
@SuppressWarnings("ReferenceEquality") // a table is replaced when it changes
public final class NetworkReplica {
    private static final Logger LOG = System.getLogger(NetworkReplica.class.getName());

    /// Two clones of a node would otherwise correct each other without a pause.
    private static final long CORRECTION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long after asking its peers a node waits for them, before it relies on its saved table.
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(8);

    /// The entries that arrive within this time share one write.
    private static final long SAVE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Host host;
    private final Loop loop;
    private final Gossip gossip;
    private final NodeFiles files;
    /// The rules have a file of their own, which version 0.3.0 does not overwrite, and whose damage
    /// must not be ignored.
    private final StateFile<List<NetworkEntry>> rulesFile;

    private volatile NetworkTable saved = NetworkTable.EMPTY;
    private long reserved;
    private long correctedNanos;
    private volatile NetworkTable table = NetworkTable.EMPTY;
    private volatile boolean asked;
    private volatile long askedNanos;
    private volatile boolean current;

    /// Whether the disk holds a table, even an empty one, that was confirmed or predates this
    /// start.
    private volatile boolean stored;

    /// The latest entries that this node's commands have written.
    private final Set<NetworkEntry> written =
            Collections.synchronizedSet(Collections.newSetFromMap(BoundedMap.byAge(64)));

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    NetworkReplica(Host host, Loop loop, Gossip gossip, NodeFiles files) {
        this.host = host;
        this.loop = loop;
        this.gossip = gossip;
        this.files = files;
        this.rulesFile =
                new StateFile<>(
                        files.directory(),
                        NodeFiles.NETWORK_RULES,
                        List.of(),
                        NetworkCodec::parseFile,
                        NetworkCodec::toFile);
        this.correctedNanos = host.nanoTime();
    }

    public NetworkTable table() {
        return table;
    }

    /// The table that would be in force after a restart.
    public NetworkTable saved() {
        return saved;
    }

    /// The table, for a decision that depends on the absence of a network. After a start, waits
    /// until a peer has confirmed the table. If no peer answers, the saved table is used, as it
    /// would be during a partition.
    ///
    /// @return null if this node has never learned the cluster's networks
    public @Nullable NetworkTable awaitTable() throws IOException {
        return awaitTable(null);
    }

    /// @param preferred the member to ask first; null for any
    public @Nullable NetworkTable awaitTable(@Nullable NodeId preferred) throws IOException {
        if (!asked) {
            loop.run(
                    () -> {
                        catchUp(preferred);
                        loop.dueBy(gossip.nextDeadline());
                    });
        }
        host.await(() -> current, POLL_NANOS, askedNanos + CATCH_UP_NANOS - host.nanoTime());
        if (Thread.currentThread().isInterrupted()) {
            throw new IOException("the agent is stopping");
        }
        return current || stored ? table : null;
    }

    private void catchUp(@Nullable NodeId preferred) {
        if (!asked) {
            askedNanos = host.nanoTime();
            gossip.catchUpOnNetworks(preferred, askedNanos);
            refresh();
            asked = true;
        }
    }

    /// Whether this node has just written the entry. An entry does not name its author.
    public boolean hasWritten(NetworkEntry entry) {
        return written.contains(entry);
    }

    public boolean isInternal(ContainerNetwork network) {
        Definition owner = table.owner(network.number());
        return owner != null && owner.internal();
    }

    /// @param changed runs on the gossip loop and must not block
    public void onChange(Runnable changed) {
        listeners.add(changed);
    }

    /// Saves a definition, then spreads it.
    public void define(String name, int subnet, boolean internal) throws IOException {
        loop.run(() -> write(new Definition(name, version(name), subnet, internal)));
    }

    public void remove(String name) throws IOException {
        loop.run(() -> write(new Tombstone(name, version(name))));
    }

    /// Saves a rule or its removal, then spreads it. Writes a new version even if nothing changes,
    /// so that the command wins over the changes with an earlier time that this node has missed.
    ///
    /// @param allow null removes the rule
    public NetworkEntry setRule(String network, String name, @Nullable String allow)
            throws IOException {
        String key = Rule.key(network, name);
        return loop.call(
                () -> {
                    NetworkEntry entry = Rule.change(key, version(key), allow);
                    write(entry);
                    return entry;
                },
                Loop.TIMEOUT);
    }

    /// Sends a member the entries that it has missed.
    public void repair(NodeId member) {
        loop.offer(() -> gossip.compareNetworks(member, host.nanoTime()));
    }

    /// Publishes this node's [Reservation] soon, if it has changed.
    public void reserve(long subnets) {
        loop.offer(
                () -> {
                    reserved = subnets;
                    publishReservation();
                });
    }

    /// Overwrites a reservation that another member has made in this node's name.
    void correctReservationIfDue(long nowNanos) {
        if (nowNanos - correctedNanos < CORRECTION_INTERVAL_NANOS) {
            return;
        }
        correctedNanos = nowNanos;
        try {
            publishReservation();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "reservation not corrected reason={0}", e.getMessage());
        }
    }

    private void publishReservation() throws IOException {
        Reservation correction = correctionOf(table);
        if (correction != null) {
            write(correction);
        }
    }

    /// The entry that gives a table this node's real reservation; null if the table has it,
    /// and on a worker, whose entries no other node accepts.
    private @Nullable Reservation correctionOf(NetworkTable held) {
        NodeId self = gossip.own().id();
        if (held.reservedBy(self) == reserved || gossip.own().isWorker()) {
            return null;
        }
        long version = held.nextVersion(Reservation.key(self), host.millis());
        return new Reservation(self, version, reserved);
    }

    /// Damaged networks do not stop the node: peers have copies, and Docker keeps its networks.
    /// The caller must have checked the file of the rules.
    void restore() throws IOException {
        gossip.useClock(host);
        gossip.restoreNetworks(rulesFile.load(), host.nanoTime());
        try {
            gossip.restoreNetworks(files.networks(), host.nanoTime());
            stored = files.hasNetworks();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "saved networks ignored reason={0}", e.getMessage());
        }
        saved = gossip.networks();
        table = saved;
        // Earlier releases saved forged reservations. If Docker is enabled, it corrects them.
        reserved = files.isDockerEnabled() ? table.reservedBy(gossip.own().id()) : 0;
        if (files.isCniEnabled()) { // so that the table is saved before a container needs it
            catchUp(null);
        }
    }

    /// Publishes what gossip has learned to other threads.
    void refresh() {
        if (table != gossip.networks()) {
            table = gossip.networks();
            listeners.forEach(Runnable::run);
            loop.dueBy(host.nanoTime() + SAVE_NANOS);
        }
        current = gossip.areNetworksCurrent();
    }

    /// After a failure, `status` reports the state directory and the next call tries again.
    void saveIfChanged() {
        try {
            if (saved != table || (current && !stored)) {
                save(table);
                saved = table;
                stored |= current;
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "networks not saved reason={0}", e.getMessage());
        }
    }

    /// Never saves a forged reservation, which this node would take for its own after a restart.
    private void save(NetworkTable next) throws IOException {
        Reservation correction = correctionOf(next);
        List<NetworkEntry> all =
                (correction == null ? next : next.merge(List.of(correction))).entries();
        // The rules come first, so that a crash leaves no network without its rules.
        rulesFile.save(all.stream().filter(NetworkEntry::concernsRule).toList());
        files.saveNetworks(all.stream().filter(it -> !it.concernsRule()).toList());
    }

    private long version(String key) {
        return table.nextVersion(key, host.instant().toEpochMilli());
    }

    private void write(NetworkEntry entry) throws IOException {
        save(table.merge(List.of(entry)));
        written.add(entry);
        gossip.publishNetwork(entry, host.nanoTime());
        saved = gossip.networks();
        refresh();
    }
}
