// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import warren.net.IpAddress;

/// Answers DNS queries. Thread-safe.
public interface DnsHandler {
    /// Must not block: one thread calls it for all containers.
    ///
    /// @param client the overlay addresses of the container that asks, or else the source address
    CompletableFuture<byte[]> answer(DnsQuery query, List<IpAddress> client, Upstream upstream);
}
