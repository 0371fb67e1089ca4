// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import warren.agent.dns.DnsHandler;
import warren.agent.dns.DnsHeader;
import warren.agent.dns.DnsQuery;
import warren.agent.dns.Upstream;
import warren.net.IpAddress;

/// Counts DNS queries by result. Thread-safe.
final class QueryCounter implements DnsHandler {
    private final DnsHandler handler;
    private final LongAdder answered = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder failed = new LongAdder();

    QueryCounter(DnsHandler handler) {
        this.handler = handler;
    }

    @Override
    public CompletableFuture<byte[]> answer(
            DnsQuery query, List<IpAddress> client, Upstream upstream) {
        CompletableFuture<byte[]> result = handler.answer(query, client, upstream);
        var _ = result.whenComplete((response, _) -> count(response));
        return result;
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
