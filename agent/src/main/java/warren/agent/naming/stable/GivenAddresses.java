// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.net.IpAddress;

/// The stable addresses of this node's containers at one moment, for diagnostics. Immutable.
public final class GivenAddresses {
    private final List<StableFile.Entry> entries;

    GivenAddresses(List<StableFile.Entry> entries) {
        this.entries = entries;
    }

    /// The service for which any container has this address; null if there is none.
    public @Nullable String nameOf(IpAddress address) {
        return entries.stream()
                .flatMap(it -> it.names().entrySet().stream())
                .filter(it -> it.getValue().address().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /// Null unless the container has asked for this service.
    public @Nullable IpAddress addressOf(Container client, String name) {
        return entries.stream()
                .filter(it -> it.paths().contains(client.netns()))
                .flatMap(it -> Stream.ofNullable(it.names().get(name)))
                .map(StableFile.Rule::address)
                .findFirst()
                .orElse(null);
    }
}
