// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.AddressTranslator;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// The stable addresses of a [MemoryHost] that has one client.
public final class MemoryTranslator implements AddressTranslator {
    /// The replicas of each address, in every version of the rules.
    public final List<Map<IpAddress, List<IpAddress>>> history = new ArrayList<>();

    /// Why updates fail; null if they succeed.
    public @Nullable String failure;

    public boolean cannotMoveFlows;

    /// The replicas that have kept their flows, each time that the other flows were moved.
    public final List<Set<IpAddress>> keptFlows = new ArrayList<>();

    /// Null once the client's namespace is gone.
    public @Nullable Namespace namespace = new Namespace(new NamespaceId(1, 1), 1);

    /// Whether TCP connections to the replicas that lose their flows stay open.
    public boolean hasOpenConnections;

    public int attempts;

    @Override
    public Namespace identify(Path netns) {
        return namespace;
    }

    @Override
    public Result apply(List<Update> updates) {
        attempts++;
        if (failure != null) {
            return new Result(Map.of(updates.getFirst(), new Failure(failure, false)), Set.of());
        }
        for (Update update : updates) {
            keptFlows.addAll(update.keepFlows().values());
            if (update.change() != Change.NONE) {
                history.add(
                        update.translations().stream()
                                .collect(
                                        Collectors.toMap(it -> it.address(), it -> it.replicas())));
            }
        }
        Update first = updates.getFirst();
        boolean moves = !first.keepFlows().isEmpty();
        return new Result(
                cannotMoveFlows && moves
                        ? Map.of(first, new Failure("no conntrack", true))
                        : Map.of(),
                hasOpenConnections && moves ? Set.of(first) : Set.of());
    }
}
