// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsHeader;

/// Counts DNS queries by result. Thread-safe.
final class QueryCounter {
    private final LongAdder answered = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder failed = new LongAdder();

    DnsHandler counting(DnsHandler handler) {
        return (query, client, upstream) -> {
            CompletableFuture<byte[]> result = handler.answer(query, client, upstream);
            var _ = result.whenComplete((response, _) -> count(response));
            return result;
        };
    }

    private void count(byte @Nullable [] response) {
        switch (response == null ? DnsHeader.SERVFAIL : DnsHeader.code(response)) {
            case DnsHeader.NOERROR -> answered.increment();
            case DnsHeader.NXDOMAIN -> unknown.increment();
            default -> failed.increment();
        }
    }

    Map<String, Long> counts() {
        return Map.of("noerror", answered.sum(), "nxdomain", unknown.sum(), "failed", failed.sum());
    }
}
