// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;

/// What the agent asks of the host's packet filters: to guard the overlay network, and to let it
/// through the filters of others. Confined to the reconcile loop, except for [#drops].
public interface PacketFilter extends AutoCloseable {
    /// Finds out whether this machine can have a guard, and changes nothing.
    ///
    /// @return the optional features that its kernel lacks
    /// @throws IOException with what to do where it cannot
    @CanIgnoreReturnValue
    Set<NftFeature> checkSupport() throws IOException;

    /// The optional features that the loaded rules do without. Called on any thread.
    Set<NftFeature> missing();

    /// Why [#applyRuleset] kept the previous rules, which are still safe; null if it did not.
    @Nullable String rejection();

    /// Makes the guard hold. Returns at once where it does.
    ///
    /// @throws IOException with what to do; the guard before may hold still: see [#isRulesetLoaded]
    void applyRuleset(NftRuleset wanted) throws IOException;

    /// Whether the guard set last is in place, and nobody has changed any filter since.
    boolean isRulesetLoaded();

    /// Has the host's own filters accept what is forwarded for the overlay network.
    ///
    /// @param rules as `iptables -S` prints them
    void open(List<String> rules) throws IOException;

    /// Whether the rules of [#open] hold in filters whose changes nobody is told of.
    boolean isOpen();

    /// What this host's packet filters drop although it is needed. Called on any thread.
    List<Finding> drops();

    /// The [#drops], and the lack of NAT. Called on any thread.
    default List<Finding> problems() {
        List<Finding> found = new ArrayList<>(drops());
        if (missing().contains(NftFeature.MASQUERADE)) {
            found.add(
                    ProblemCode.NAT_UNAVAILABLE.of(
                            NftFeature.MASQUERADE.absence(), "use a kernel that has it"));
        }
        return found;
    }

    /// Takes away all that was set.
    void remove() throws IOException;

    @Override
    void close();
}
