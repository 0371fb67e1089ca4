// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkTable;
import warren.control.Diagnosis;

/// One socket of the discovery API, with the list that it shows. Thread-safe.
final class DiscoverySocket implements AutoCloseable {
    private final Subscribers subscribers = new Subscribers();
    private final DiscoveryServer server;
    private volatile Listing listing;

    DiscoverySocket(Path directory, List<String> networks, InstantSource clock) {
        this.listing =
                new Listing(new ServedNetworks(networks, NetworkTable.EMPTY), Map.of(), List.of());
        this.server =
                new DiscoveryServer(
                        directory,
                        new DockerRoutes(this::listing, subscribers, clock),
                        Drain.TIMEOUT);
    }

    Listing listing() {
        return listing;
    }

    /// Replaces the list, and sends the differences as events. Call it from one thread.
    void show(Listing next) {
        Listing before = listing;
        listing = next;
        subscribers.publish(next.eventsSince(before));
    }

    /// See [DiscoveryServer#listen].
    @Nullable Diagnosis listen() {
        return server.listen();
    }

    @Override
    public void close() {
        server.close();
    }
}
