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
    public @Nullable NamespaceId namespace = new NamespaceId(1, 1);

    public int attempts;

    @Override
    public NamespaceId identify(Path netns) {
        return namespace;
    }

    @Override
    public Map<Update, Failure> apply(List<Update> updates) {
        attempts++;
        if (failure != null) {
            return Map.of(updates.getFirst(), new Failure(failure, false));
        }
        for (Update update : updates) {
            keptFlows.addAll(update.keepFlows().values());
            if (update.changed()) {
                history.add(
                        update.translations().stream()
                                .collect(
                                        Collectors.toMap(it -> it.address(), it -> it.replicas())));
            }
        }
        return cannotMoveFlows && !updates.getFirst().keepFlows().isEmpty()
                ? Map.of(updates.getFirst(), new Failure("no conntrack", true))
                : Map.of();
    }
}
