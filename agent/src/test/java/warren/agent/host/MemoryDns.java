// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import warren.agent.container.Container;
import warren.agent.dns.DnsHandler;
import warren.agent.dns.DnsHeader;
import warren.agent.dns.DnsListeners;
import warren.agent.dns.DnsQuery;

/// Hands queries straight to the handler.
public record MemoryDns(DnsHandler handler) implements DnsListeners {
    public static CompletableFuture<byte[]> noUpstream(DnsQuery query) {
        return CompletableFuture.completedFuture(query.respond(DnsHeader.SERVFAIL));
    }

    @Override
    public void serve(Collection<Container> containers, boolean devices) {}

    @Override
    public List<String> problems() {
        return List.of();
    }

    @Override
    public List<String> hostProblems() {
        return List.of();
    }

    @Override
    public int devicePort() {
        return 53;
    }

    @Override
    public boolean servesDevices() {
        return true;
    }

    @Override
    public String deviceProblem() {
        return null;
    }

    @Override
    public byte[] queryFrom(Container container, DnsQuery query) {
        return handler.answer(query, List.of(container.address()), MemoryDns::noUpstream).join();
    }

    @Override
    public void close() {}
}
