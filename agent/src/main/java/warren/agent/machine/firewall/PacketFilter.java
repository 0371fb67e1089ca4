// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.control.Diagnosis;

/// Manages the host's packet filters: loads Warren's nftables ruleset, and lets overlay traffic
/// through other firewalls. Confined to the reconcile loop, except for [#drops].
public interface PacketFilter extends AutoCloseable {
    /// Checks that this host can load the ruleset, and changes nothing.
    ///
    /// @return the optional features that its kernel lacks
    /// @throws IOException with advice if it cannot
    @CanIgnoreReturnValue
    Set<NftFeature> checkSupport() throws IOException;

    /// The optional features that the loaded rules omit. Called on any thread.
    Set<NftFeature> missing();

    /// Why [#applyRuleset] kept the previous rules, which are still safe; null if it did not.
    @Nullable Diagnosis rejection();

    /// Loads the ruleset. Returns at once if it is already loaded.
    ///
    /// @throws IOException with advice; the previous rules may still apply, see [#isRulesetLoaded]
    void applyRuleset(NftRuleset wanted) throws IOException;

    /// See [OpenFlows]. Call it after [#applyRuleset].
    void trackOpenFlows(List<Container> containers) throws IOException;

    /// Whether the last ruleset is loaded, and nothing in nftables has changed since.
    boolean isRulesetLoaded();

    /// Whether the host had a flowtable at the last [#applyRuleset]. A flowtable forwards packets
    /// past the ruleset.
    boolean hasFlowtable();

    /// Makes the host's own filters accept forwarded overlay traffic.
    ///
    /// @param rules as `iptables -S` prints them
    void open(List<String> rules) throws IOException;

    /// Looks for changes in legacy iptables, which announces none: the rules of [#open] are gone, a
    /// new table has appeared, or the [#bypassedChains] have changed.
    ///
    /// @return whether [#applyRuleset] and [#open] must run again
    boolean pollChanges();

    /// The chains of other programs that the fast path must not bypass. Call it after [#open].
    ///
    /// @param links those on which the fast path may carry VXLAN packets
    List<BypassedChain> bypassedChains(List<VxlanLink> links) throws IOException;

    /// Reports required traffic that this host's packet filters drop. Called on any thread.
    List<Diagnosis> drops();

    /// The packets that access rules have refused. Called on any thread.
    ///
    /// @param targets the [AccessFilters.Target#id] of everything that has a rule
    Map<String, Long> refused(List<String> targets);

    /// The attempts that an access rule, a device's reach or the [HostPorts] have refused in the
    /// last two minutes. Called on any thread.
    ///
    /// @return each with the time in nanoseconds at which this node first saw it
    Map<FlowGroup, Long> refusals() throws IOException;

    /// The [#drops], and the lack of NAT. Called on any thread.
    default List<Diagnosis> problems() {
        List<Diagnosis> found = new ArrayList<>(drops());
        if (missing().contains(NftFeature.MASQUERADE)) {
            found.add(RulesetProblems.natMissing());
        }
        return found;
    }

    /// Removes all of Warren's rules.
    void remove() throws IOException;

    @Override
    void close();
}
