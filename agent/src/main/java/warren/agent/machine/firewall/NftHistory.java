// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import warren.linux.netfilter.NftChanges;
import warren.linux.netfilter.NftMonitor;
import warren.linux.netfilter.Nftables;

/// Follows the transactions of nftables, to tell whether Warren's table is still as the agent has
/// left it. Confined to the reconcile loop.
final class NftHistory implements AutoCloseable {
    private static final Logger LOG = System.getLogger(NftHistory.class.getName());

    private @Nullable Nftables nftables;

    /// Null while the table's content is unknown.
    private @Nullable NftMonitor monitor;

    /// That of the last transaction that this class has seen.
    private int generation;

    /// What other programs have changed since the last [#takeForeignChanges].
    private NftChanges foreign = NftChanges.NONE;

    /// Opens the socket at the first call, in the caller's namespace.
    Nftables nftables() throws IOException {
        if (nftables == null) {
            nftables = Nftables.open();
        }
        return nftables;
    }

    int generation() {
        return generation;
    }

    /// Whether no transaction that this class has seen has touched the table unexpectedly.
    boolean knowsTable() {
        return monitor != null;
    }

    /// Whether the table is known, and nothing at all has changed since [#takeForeignChanges].
    boolean isCurrent() {
        try {
            return knowsTable() && foreign.isEmpty() && generation == nftables().generation();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot query nftables reason={0}", e.getMessage());
            return false;
        }
    }

    /// Notes that the table was known at a generation. It counts as unknown unless that generation
    /// is still the current one.
    void startAt(int known) throws IOException {
        forgetTable();
        generation = known;
        foreign = NftChanges.NONE;
        monitor = NftMonitor.open();
        if (nftables().generation() != known) {
            forgetTable();
        }
    }

    /// Reads other programs' tables, and then replaces Warren's table.
    interface Replacement {
        /// Returns the number of transactions.
        int run() throws IOException;
    }

    /// Runs a replacement. What other programs change meanwhile, as Docker does while it starts
    /// containers, counts as foreign changes to a known table. A failure changes nothing here.
    void replaceTable(Replacement replacement) throws IOException {
        NftMonitor during = NftMonitor.open();
        try {
            int before = nftables().generation();
            int own = replacement.run();
            startAt(before + own);
            if (!knowsTable()) { // only now, because a large table's events overflow the monitor
                monitor = during;
                generation = before;
                read(own);
            }
        } finally {
            if (monitor != during) {
                during.close();
            }
        }
    }

    /// Notes that the agent has just changed the table in one transaction.
    void updated() {
        read(1);
    }

    NftChanges takeForeignChanges() {
        if (!isCurrent()) {
            read(0);
        }
        NftChanges taken = foreign;
        foreign = NftChanges.NONE;
        return taken;
    }

    /// @param own how many of the waiting transactions are the agent's
    private void read(int own) {
        if (monitor == null) {
            foreign = NftChanges.UNKNOWN;
            return;
        }
        int touching = 0;
        try {
            int expected = nftables().generation();
            for (NftMonitor.Transaction next : monitor.poll()) {
                NftChanges changes =
                        next.generation() == generation + 1 ? next.changes() : NftChanges.UNKNOWN;
                generation = next.generation();
                boolean touches = changes.mayAffect(NftRuleset::owns);
                touching += touches ? 1 : 0;
                if (!touches || touching > own || !changes.isComplete()) {
                    foreign = foreign.and(changes);
                }
            }
            if (generation - expected < 0) { // events were lost, or have yet to arrive
                foreign = foreign.and(NftChanges.UNKNOWN);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot follow nftables reason={0}", e.getMessage());
            foreign = NftChanges.UNKNOWN;
        }
        if (touching != own || !foreign.isComplete()) {
            forgetTable();
        }
    }

    void forgetTable() {
        if (monitor != null) {
            monitor.close();
            monitor = null;
        }
    }

    @Override
    public void close() {
        forgetTable();
        if (nftables != null) {
            nftables.close();
        }
    }
}
