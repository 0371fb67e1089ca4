// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.LiveMap;
import warren.net.IpAddress;

/// The stable addresses that containers have been given, for lookups that must not wait for the
/// loop `stable`. Only that loop calls [#publish]; the other methods are thread-safe.
@SuppressWarnings("ReferenceEquality") // a container that is attached again is another object
public final class GivenAddresses {
    private final LiveMap map;
    private final StableFile file;

    /// By each address of a client.
    private volatile Map<IpAddress, StableClient.Known> known = Map.of();

    GivenAddresses(LiveMap map, StableFile file) {
        this.map = map;
        this.file = file;
    }

    void publish(Collection<StableClient> clients) {
        file.set(clients.stream().flatMap(it -> Stream.ofNullable(it.entry())).toList());
        Map<IpAddress, StableClient.Known> all = new HashMap<>();
        for (StableClient client : clients) {
            StableClient.Known entry = client.known();
            client.ownAddresses().forEach(it -> all.put(it, entry));
        }
        known = all;
    }

    /// Null if the client has no stable address, or has been attached again since.
    StableClient.@Nullable Known of(List<IpAddress> client) {
        StableClient.Known entry = client.isEmpty() ? null : known.get(client.getFirst());
        return entry != null
                        && entry.attachments().stream()
                                .allMatch(it -> map.get().container(it.address()) == it)
                ? entry
                : null;
    }

    /// The service for which any container has been given this address; null if there is none.
    public @Nullable String nameOf(IpAddress address) {
        return file.entries().stream()
                .flatMap(it -> it.names().entrySet().stream())
                .filter(it -> it.getValue().address().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /// Null unless the container has asked for this service.
    public @Nullable IpAddress addressOf(Container client, String name) {
        return file.entries().stream()
                .filter(it -> it.paths().contains(client.netns()))
                .flatMap(it -> Stream.ofNullable(it.names().get(name)))
                .map(StableFile.Rule::address)
                .findFirst()
                .orElse(null);
    }
}
