// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;
import warren.linux.netfilter.Nftables;
import warren.net.IpAddress;

/// Samples the table's counters to find out what this host drops now. Thread-safe.
final class DropMonitor {
    private static final Logger LOG = System.getLogger(DropMonitor.class.getName());
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Map<CounterPair, RecentLoss> losses = new EnumMap<>(CounterPair.class);
    private @Nullable NftRuleset rules;
    private int generation;
    private int countingSince;
    private long sampledNanos;

    /// @param loadedAt the generation of nftables that holds these rules
    /// @param since the generation from which the counters describe the current firewall
    synchronized void watch(NftRuleset loaded, int loadedAt, int since) {
        rules = loaded;
        generation = loadedAt;
        if (since != countingSince) {
            countingSince = since;
            losses.clear();
            sampleIfDue(System.nanoTime());
        }
    }

    /// Samples periodically, so that losses between calls of [#findings] get a timestamp.
    synchronized void sampleIfDue(long nowNanos) {
        if (!losses.isEmpty() && nowNanos - sampledNanos < INTERVAL_NANOS) {
            return;
        }
        try (Nftables nftables = Nftables.open()) {
            sample(nftables, nowNanos);
        } catch (IOException e) {
            logUnreadable(e);
        }
    }

    synchronized List<Diagnosis> findings(long nowNanos) {
        NftRuleset loaded = rules;
        if (loaded == null) {
            return List.of();
        }
        List<Diagnosis> found = new ArrayList<>();
        try (Nftables nftables = Nftables.open()) {
            List<IpAddress> conflicts =
                    nftables.keys(NftRuleset.TABLE, SpoofingRules.CONFLICTS).stream()
                            .map(IpAddress::of)
                            .toList();
            if (!conflicts.isEmpty()) {
                found.add(DropFindings.conflict(loaded, conflicts));
            }
        } catch (IOException e) {
            logUnreadable(e);
        }
        // A kernel may have the counters without the set.
        try (Nftables nftables = Nftables.open()) {
            if (sample(nftables, nowNanos)
                    && losses.values().stream().anyMatch(RecentLoss::isLossy)) {
                var drops =
                        new DropFindings(
                                loaded, new FirewallCommands(nftables.chains(), Iptables.legacy()));
                found.addAll(drops.of(losses));
            }
        } catch (IOException e) {
            logUnreadable(e);
        }
        return List.copyOf(found);
    }

    /// Returns false if nftables has changed, so that the counters describe another firewall.
    @CanIgnoreReturnValue
    private boolean sample(Nftables nftables, long nowNanos) throws IOException {
        sampledNanos = nowNanos;
        Map<CounterPair, RecentLoss.Sample> samples = new EnumMap<>(CounterPair.class);
        for (CounterPair pair : CounterPair.values()) {
            samples.put(
                    pair,
                    new RecentLoss.Sample(
                            pair.passed(nftables), pair.offered(nftables), pair.passed(nftables)));
        }
        if (nftables.generation() != generation) {
            return false;
        }
        samples.forEach(
                (pair, sample) ->
                        losses.computeIfAbsent(pair, _ -> new RecentLoss(sample))
                                .add(sample, nowNanos));
        return true;
    }

    /// A missing table and missing kernel features are reported elsewhere.
    private static void logUnreadable(IOException e) {
        LOG.log(Level.DEBUG, "cannot read the drop counters reason={0}", e.getMessage());
    }
}
