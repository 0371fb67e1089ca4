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
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.Forwarding;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.linux.netfilter.Nftables;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Keeps the table `inet warren` loaded. It runs `nft` only when the rules change or another
/// program changes anything in nftables; the reload also resets the [CounterPair]s. A new
/// container only extends sets. Confined to the reconcile loop, except for [#checkSupport],
/// [#missing], [#refused] and [#rejection].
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
                    AccessFilters.NONE,
                    UnusedAddresses.NONE,
                    FailClosedMarks.ALL);

    private final Nft nft;
    private final Path file;
    private final RefusedPackets refused = new RefusedPackets();
    private @Nullable Nftables nftables;

    /// What the kernel held at `generation`; null if that is unknown.
    private @Nullable LoadedRuleset loaded;

    private int generation;

    /// The generation at which the table was last replaced or adopted.
    private int countingSince;

    /// The rules of the last attempt to load; null if it failed or there was none.
    private @Nullable NftRuleset current;

    /// The filters for which the table was last loaded.
    private HostFilters host = HostFilters.BOTH;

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
    /// @return whether another program may have changed nftables since the last call
    /// @throws IOException with advice; the previous rules may still apply, see [#isIntact]
    @CanIgnoreReturnValue
    boolean set(NftRuleset wanted) throws IOException {
        boolean changed = !isIntact() || missesLegacyFilters;
        if (!changed && wanted.equals(current)) {
            return false;
        }
        try {
            if (changed && isDamaged()) {
                LOG.log(Level.INFO, "another program changed the nftables ruleset; restoring it");
            }
            if (changed || !update(wanted)) {
                load(wanted);
            }
            rejection = null;
        } catch (IOException e) {
            current = null;
            if (!keepInstalled(wanted)) {
                rejection = null;
                throw failure(e);
            }
            rejection = RulesetProblems.outdated(e);
        }
        return changed;
    }

    private void load(NftRuleset wanted) throws IOException {
        if (current == null || !missing.isEmpty()) { // a module may have been installed since
            missing = NftFeature.findMissing(nft);
        }
        List<String> links =
                wanted.access().targets().stream().map(AccessFilters.Target::link).toList();
        int before = nftables().generation(); // first, so that no new filter goes unnoticed
        host = HostFilters.find(nftables());
        hasFlowtable = nftables().hasFlowtable();
        missesLegacyFilters = false;
        apply(wanted, wanted.text(missing, host, refused(links)), before);
        countingSince = generation;
    }

    /// Returns false if the whole table has to be loaded.
    private boolean update(NftRuleset wanted) {
        String script = current == null ? null : wanted.updateFrom(current);
        try {
            if (script != null) {
                apply(wanted, script, generation);
            }
            return script != null;
        } catch (IOException _) { // loading the table reports the reason
            return false;
        }
    }

    /// @param before the generation that the script builds on
    private void apply(NftRuleset wanted, String script, int before) throws IOException {
        nft.load(script);
        current = wanted;
        // After a concurrent transaction the content is unknown, and the next call loads again.
        loaded = null;
        generation = before + 1;
        String fingerprint = nftables().generation() == generation ? fingerprint() : null;
        if (fingerprint != null && nftables().generation() == generation) {
            loaded = new LoadedRuleset(fingerprint, wanted.guarantees());
            loaded.save(file);
        }
    }

    /// Verifies the installed table, and returns whether it covers the wanted rules. The table of
    /// a previous agent is adopted only if it does.
    private boolean keepInstalled(NftRuleset wanted) {
        LoadedRuleset expected = loaded == null ? LoadedRuleset.read(file) : loaded;
        if (expected == null || (loaded == null && !expected.covers(wanted))) {
            return false;
        }
        try {
            generation = nftables().generation();
            countingSince = generation;
            loaded = expected.fingerprint().equals(fingerprint()) ? expected : null;
        } catch (IOException _) {
            loaded = null; // the caller reports why loading failed
        }
        return loaded != null && loaded.covers(wanted);
    }

    /// Whether the table is known, and nothing in nftables has changed since.
    boolean isIntact() {
        try {
            return loaded != null && generation == nftables().generation();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot query nftables reason={0}", e.getMessage());
            return false;
        }
    }

    /// Whether legacy iptables has come into use since the table was loaded without its counters.
    /// If so, the next [#set] reloads the table.
    boolean pollLegacyFilters() {
        missesLegacyFilters = !host.equals(HostFilters.BOTH) && HostFilters.hasLegacyTables();
        return missesLegacyFilters;
    }

    /// Whether the host had a flowtable when the table was last loaded.
    boolean hostHasFlowtable() {
        return hasFlowtable;
    }

    /// The generation of nftables at which the table was last loaded or verified.
    int generation() {
        return generation;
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
        Files.deleteIfExists(file);
    }

    private static IOException failure(IOException cause) {
        return new ProblemException(RulesetProblems.notLoaded(cause), cause);
    }

    private boolean isDamaged() {
        String fingerprint = loaded == null ? null : fingerprint();
        return loaded != null && fingerprint != null && !fingerprint.equals(loaded.fingerprint());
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
        if (nftables == null) {
            nftables = Nftables.open();
        }
        return nftables;
    }

    @Override
    public void close() {
        if (nftables != null) {
            nftables.close();
        }
    }
}
