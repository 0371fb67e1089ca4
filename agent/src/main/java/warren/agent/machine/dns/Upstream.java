// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.util.concurrent.CompletableFuture;

/// Where queries for names outside Warren go. Thread-safe.
public interface Upstream {
    /// Does not block. Always completes normally, with SERVFAIL if no server responds.
    CompletableFuture<byte[]> forward(DnsQuery query);

    /// Whether every query leaves the host. Docker's resolver decides that by itself.
    default boolean isExternal() {
        return false;
    }
}
