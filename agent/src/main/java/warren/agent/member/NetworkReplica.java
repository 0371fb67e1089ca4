// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.store.NodeFiles;
import warren.cluster.gossip.Gossip;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.NodeId;

/// This node's copy of the network table, in gossip and on disk. Public methods may be called from
/// any thread; the others run on the gossip loop.
@SuppressWarnings("ReferenceEquality") // a table is replaced when it changes
public final class NetworkReplica {
    private static final Logger LOG = System.getLogger(NetworkReplica.class.getName());

    /// Two clones of a node would otherwise correct each other without a pause.
    private static final long CORRECTION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Host host;
    private final Loop loop;
    private final Gossip gossip;
    private final NodeFiles files;
    private NetworkTable saved = NetworkTable.EMPTY;
    private long reserved;
    private long correctedNanos;
    private volatile NetworkTable table = NetworkTable.EMPTY;
    private volatile Runnable listener = () -> {};

    NetworkReplica(Host host, Loop loop, Gossip gossip, NodeFiles files) {
        this.host = host;
        this.loop = loop;
        this.gossip = gossip;
        this.files = files;
        this.correctedNanos = host.nanoTime();
    }

    public NetworkTable table() {
        return table;
    }

    /// @param changed runs on the gossip loop and must not block
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /// Saves a definition, then spreads it.
    public void define(String name, int subnet, boolean internal) throws IOException {
        loop.run(() -> write(new Definition(name, version(name), subnet, internal)));
    }

    public void remove(String name) throws IOException {
        loop.run(() -> write(new Tombstone(name, version(name))));
    }

    /// Publishes this node's [Reservation] soon, if it has changed.
    public void reserve(long subnets) {
        loop.offer(
                () -> {
                    reserved = subnets;
                    publishReservation();
                });
    }

    /// Also corrects a reservation that another member has made in this node's name.
    private void publishReservation() throws IOException {
        NodeId self = gossip.own().id();
        if (table.reservedBy(self) != reserved) {
            write(new Reservation(self, version(Reservation.key(self)), reserved));
        }
    }

    /// A damaged file does not stop the node: peers have copies, and Docker keeps its networks.
    void restore() {
        gossip.useClock(host);
        try {
            gossip.restoreNetworks(files.networks(), host.nanoTime());
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(Level.WARNING, "saved networks ignored reason={0}", e.getMessage());
        }
        saved = gossip.networks();
        table = saved;
        reserved = table.reservedBy(gossip.own().id());
    }

    /// Publishes what gossip has learned to other threads.
    void refresh() {
        if (table != gossip.networks()) {
            table = gossip.networks();
            listener.run();
        }
    }

    /// After a failure, `status` reports the state directory and the next call tries again.
    void saveIfChanged() {
        try {
            if (host.nanoTime() - correctedNanos >= CORRECTION_INTERVAL_NANOS) {
                correctedNanos = host.nanoTime();
                publishReservation();
            }
            // After a restart, this node would take a false reservation for its own.
            if (saved != table && table.reservedBy(gossip.own().id()) == reserved) {
                files.saveNetworks(table);
                saved = table;
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "networks not saved reason={0}", e.getMessage());
        }
    }

    private long version(String key) {
        return table.nextVersion(key, host.instant().toEpochMilli());
    }

    private void write(NetworkEntry entry) throws IOException {
        files.saveNetworks(table.merge(List.of(entry)));
        gossip.publishNetwork(entry, host.nanoTime());
        saved = gossip.networks();
        refresh();
    }
}
