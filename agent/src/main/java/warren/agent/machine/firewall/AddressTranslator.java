// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// Configures stable addresses in the namespaces of containers. Confined to one thread.
public interface AddressTranslator {
    /// What one namespace needs.
    ///
    /// @param container any attachment in the namespace
    /// @param translations empty to remove the rules
    /// @param changed false to load the rules only if they are missing
    /// @param keepFlows the replicas that keep their flows, for each stable address whose other
    ///     flows must move. Established TCP connections never move
    record Update(
            Container container,
            List<StableRules.Translation> translations,
            boolean changed,
            Map<IpAddress, Set<IpAddress>> keepFlows) {}

    /// @param onlyFlows whether the rules and routes are in place, so that only the flows remain
    record Failure(String reason, boolean onlyFlows) {}

    /// Null if no namespace is at this [Container#netns].
    @Nullable NamespaceId identify(Path netns);

    /// Blocks until all updates have ended.
    ///
    /// @return the updates that have failed
    Map<Update, Failure> apply(List<Update> updates);
}
