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
    /// How an [Update] differs from the previous update of its namespace.
    enum Change {
        /// The rules are loaded only if they are missing.
        NONE,
        /// Only the replicas differ.
        REPLICAS,
        /// Also the stable addresses or their source addresses, or the previous state is unknown.
        ADDRESSES;

        /// @param before null if it is unknown
        public static Change between(
                @Nullable List<StableRules.Translation> before,
                List<StableRules.Translation> after) {
            if (before == null || !withoutReplicas(before).equals(withoutReplicas(after))) {
                return ADDRESSES;
            }
            return before.equals(after) ? NONE : REPLICAS;
        }

        private static List<List<IpAddress>> withoutReplicas(List<StableRules.Translation> all) {
            return all.stream().map(it -> List.of(it.address(), it.source())).toList();
        }
    }

    /// What one namespace needs.
    ///
    /// @param container any attachment in the namespace
    /// @param translations empty to remove the rules
    /// @param keepFlows the replicas that keep their flows, for each stable address whose other
    ///     flows must move. Open TCP connections never move
    record Update(
            Container container,
            List<StableRules.Translation> translations,
            Change change,
            Map<IpAddress, Set<IpAddress>> keepFlows) {}

    /// @param onlyFlows whether the rules and routes are in place, so that only the flows remain
    record Failure(String reason, boolean onlyFlows) {}

    /// @param failures the updates that have failed
    /// @param unfinished the updates after which open TCP connections still lead to other replicas.
    /// Their flows must move once the client has given those connections up
    record Result(Map<Update, Failure> failures, Set<Update> unfinished) {}

    /// Tells a namespace from all earlier ones, although the kernel reuses their inodes.
    ///
    /// @param cookie 0 if it is unknown, as before Linux 5.14
    record Namespace(NamespaceId id, long cookie) {
        public boolean isSameAs(Namespace other) {
            return id.equals(other.id)
                    && (cookie == other.cookie || cookie == 0 || other.cookie == 0);
        }
    }

    /// Null if no namespace is at this [Container#netns].
    @Nullable Namespace identify(Path netns);

    /// Blocks until all updates have ended.
    Result apply(List<Update> updates);
}
