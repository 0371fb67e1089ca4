// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.Forwarding;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.linux.errno.ErrnoException;
import warren.linux.netfilter.NftChanges;
import warren.linux.netfilter.Nftables;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Keeps the table `inet warren` loaded. A change of the containers or their access rules updates
/// only the sets and chains that differ. Other programs' rules cause no work here, unless they are
/// in this table or can change its base chains. Confined to the reconcile loop, except for
/// [#checkSupport], [#missing], [#refused] and [#rejection].
final class NftTable implements AutoCloseable {
    private static final Logger LOG = System.getLogger(NftTable.class.getName());

    /// A node with one container, for dry runs.
    private static final NftRuleset SAMPLE =
            new NftRuleset(
                    "wg0",
                    List.of(IpPrefix.parse("10.100.0.0/16"), IpPrefix.parse("fd00:1::/48")),
                    IpPrefix.parse("fd00:2::/48"),
                    List.of(
                            new NftRuleset.SourceFilter(
                                    "wr0", List.of(IpAddress.parse("10.100.0.2")))),
                    new Forwarding.Borrowed(
                            List.of("eth0"), new Forwarding.Ipv6Exceptions(List.of(), List.of())),
                    new NftRuleset.Ports(1, 2, 3),
                    List.of(),
                    NftRuleset.Isolation.NONE,
                    new HostPorts(List.of(), List.of(), 1, 4),
                    NftRuleset.Devices.NONE,
                    List.of(),
                    AccessFilters.NONE,
                    UnusedAddresses.NONE,
                    FailClosedMarks.ALL,
                    WorkerRules.NONE,
                    PortMappingRules.NONE);

    private final Nft nft;
    private final Path file;
    private final RefusedPackets refused = new RefusedPackets();

    private final NftHistory history = new NftHistory();

    /// The last table that was loaded or adopted; null if there is none, or until [#save].
    private @Nullable LoadedRuleset saved;

    /// The generation at which the table was last replaced or adopted, or another program last
    /// changed its own rules.
    private int countingSince;

    private record Loaded(NftRuleset rules, TableContent content) {}

    /// The result of the last attempt to load; null if it failed or there was none.
    private @Nullable Loaded current;

    /// The filters for which the table was last loaded.
    private HostFilters host = HostFilters.BOTH;

    /// Whether the table was updated since the last [#saveIfSettled].
    private boolean isUnsettled;

    private boolean hasFlowtable;

    /// The result of [#pollLegacyFilters], until the next load.
    private boolean missesLegacyFilters;

    private volatile Set<NftFeature> missing = Set.of();
    private volatile @Nullable Diagnosis rejection;

    /// @param file where to save the [LoadedRuleset]
    NftTable(Nft nft, Path file) {
        this.nft = nft;
        this.file = file;
    }

    /// Loads the rules unless they are loaded. If they are rejected while the installed table is
    /// intact and covers them, that table stays in use and [#rejection] says so.
    ///
    /// @return what other programs may have changed in nftables since the last call
    /// @throws IOException with advice; the previous rules may still apply, see [#isIntact]
    @CanIgnoreReturnValue
    NftChanges set(NftRuleset wanted) throws IOException {
        NftChanges foreign = history.takeForeignChanges();
        if (!foreign.isEmpty()) {
            countingSince = history.generation();
        }
        // A new base chain would also run before those of this table that have the same priority.
        boolean isOutdated =
                missesLegacyFilters
                        || foreign.isStructural()
                        || foreign.mayAffect(host.chains()::contains);
        if (history.knowsTable() && !isOutdated && update(wanted)) {
            return foreign;
        }
        try {
            if (foreign.places().stream().anyMatch(NftRuleset::owns)) {
                LOG.log(Level.INFO, "another program changed the nftables ruleset; restoring it");
            }
            load(wanted);
            rejection = null;
        } catch (IOException e) {
            save();
            current = null;
            if (!keepInstalled(wanted)) {
                rejection = null;
                throw failure(e);
            }
            rejection = RulesetProblems.outdated(e);
        }
        return NftChanges.UNKNOWN;
    }

    private void load(NftRuleset wanted) throws IOException {
        if (current == null || !missing.isEmpty()) { // a module may have been installed since
            missing = NftFeature.findMissing(nft);
        }
        history.replaceTable(() -> replace(wanted));
        countingSince = history.generation();
        save();
    }

    /// Returns the number of transactions.
    private int replace(NftRuleset wanted) throws IOException {
        List<String> links =
                wanted.access().targets().stream().map(AccessFilters.Target::id).toList();
        host = HostFilters.find(nftables());
        hasFlowtable = nftables().hasFlowtable();
        missesLegacyFilters = false;
        TableContent content = wanted.content(missing, host, refused(links));

        boolean isFiltering = nftables().hasRules(NftRuleset.TABLE, Hook.POSTROUTING.chain());
        if (isFiltering) { // the old chains keep their rules until the new chains have theirs
            nft.load(content.replacement());
        } else {
            loadChecksFirst(content);
        }
        current = new Loaded(wanted, content);
        saved = null;
        return isFiltering ? 1 : 2;
    }

    /// Loads the table in two transactions. With a single one, a packet could pass the hooks of the
    /// checks just before that transaction, and get its mark just after it.
    private void loadChecksFirst(TableContent content) throws IOException {
        TableContent checks = FailClosedRules.withoutMarks(content);
        nft.load(checks.replacement());
        try {
            Nftables.awaitPacketsInFlight();
        } catch (ErrnoException e) {
            // Starting nft again takes far longer than a packet normally does.
            LOG.log(Level.DEBUG, "cannot wait for packets reason={0}", e.getMessage());
        }
        nft.load(Objects.requireNonNull(content.changesFrom(checks)));
    }

    /// Returns false if the whole table has to be loaded.
    private boolean update(NftRuleset wanted) {
        Loaded before = current;
        if (before == null || !wanted.hasSameNodeAs(before.rules)) {
            return false;
        }
        if (wanted.equals(before.rules)) {
            return true;
        }
        TableContent content = wanted.content(missing, host, Map.of()).following(before.content);
        String script = content.changesFrom(before.content);
        if (script == null) {
            return false;
        }
        try {
            if (!script.isEmpty()) {
                nft.load(script);
                history.updated();
                isUnsettled = true;
            }
        } catch (IOException e) { // loading the table reports the reason
            LOG.log(Level.DEBUG, "cannot update the ruleset reason={0}", e.getMessage());
            return false;
        }
        current = new Loaded(wanted, content);
        saved = null;
        return true;
    }

    /// Like [#save], but does nothing if the table was updated since the last call.
    void saveIfSettled() {
        if (!isUnsettled) {
            save();
        }
        isUnsettled = false;
    }

    /// Saves the [LoadedRuleset] unless it is current. That reads the whole table, so an update
    /// leaves it to a later call. Until then, the next agent cannot adopt the table.
    void save() {
        if (saved != null || current == null || !isIntact()) {
            return;
        }
        String fingerprint = fingerprint();
        if (fingerprint != null && isIntact()) {
            saved = new LoadedRuleset(fingerprint, current.rules.guarantees());
            saved.save(file);
        }
    }

    /// Verifies the installed table, and returns whether it covers the wanted rules. The table of
    /// a previous agent is adopted only if it does.
    private boolean keepInstalled(NftRuleset wanted) {
        LoadedRuleset expected = saved == null ? LoadedRuleset.read(file) : saved;
        if (expected == null || (saved == null && !expected.covers(wanted))) {
            history.forgetTable();
            return false;
        }
        try {
            int generation = nftables().generation();
            saved = expected.fingerprint().equals(fingerprint()) ? expected : null;
            history.startAt(generation);
            countingSince = generation;
        } catch (IOException _) {
            saved = null; // the caller reports why loading failed
        }
        if (saved == null) {
            history.forgetTable();
        }
        return saved != null && saved.covers(wanted);
    }

    /// Whether the table is known, and nothing in nftables has changed since.
    boolean isIntact() {
        return history.isCurrent();
    }

    /// Whether legacy iptables has come into use since the table was loaded without its counters.
    /// If so, the next [#set] reloads the table.
    boolean pollLegacyFilters() {
        missesLegacyFilters = !(host.input() && host.output()) && HostFilters.hasLegacyTables();
        return missesLegacyFilters;
    }

    /// Whether the host had a flowtable when the table was last loaded.
    boolean hostHasFlowtable() {
        return hasFlowtable;
    }

    /// The generation of nftables at which the table was last loaded or verified.
    int generation() {
        return history.generation();
    }

    Map<String, Long> refused(List<String> links) {
        return missing.contains(NftFeature.NAMED_COUNTERS) ? Map.of() : refused.read(links);
    }

    int countingSince() {
        return countingSince;
    }

    /// The optional features that the loaded rules omit because the kernel lacks them.
    Set<NftFeature> missing() {
        return missing;
    }

    /// Why an outdated table is in use; null if none is.
    @Nullable Diagnosis rejection() {
        return rejection;
    }

    /// Checks that this machine accepts the ruleset, and changes nothing.
    ///
    /// @return the optional features that it lacks
    Set<NftFeature> checkSupport() throws IOException {
        try {
            Set<NftFeature> lacking = NftFeature.findMissing(nft);
            nft.check(SAMPLE.text(lacking));
            return lacking;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void remove() throws IOException {
        nft.load(NftScript.DELETE);
        history.forgetTable();
        Files.deleteIfExists(file);
    }

    private static IOException failure(IOException cause) {
        return new ProblemException(RulesetProblems.notLoaded(cause), cause);
    }

    /// Null if it cannot be read, as when other programs keep changing nftables.
    private @Nullable String fingerprint() {
        try {
            return nftables().fingerprint(NftRuleset.TABLE);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot read the ruleset reason={0}", e.getMessage());
            return null;
        }
    }

    private Nftables nftables() throws IOException {
        return history.nftables();
    }

    @Override
    public void close() {
        save();
        history.close();
    }
}
