// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import warren.agent.machine.container.Container;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.dns.DnsQuery;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Hands queries straight to the handler.
public record MemoryDns(
        DnsHandler handler, List<Container> served, MemoryNamespaces namespaces, Host host)
        implements DnsListeners {
    public static CompletableFuture<byte[]> noUpstream(DnsQuery query) {
        return CompletableFuture.completedFuture(query.respond(DnsHeader.SERVFAIL));
    }

    @Override
    public void serve(Collection<Container> containers, boolean devices) {
        served.clear();
        served.addAll(containers);
    }

    @Override
    public void guard(Set<String> names) {
        namespaces.guardedNames = names;
    }

    @Override
    public List<Diagnosis> problems() {
        return List.of();
    }

    @Override
    public List<String> hostProblems() {
        return List.of();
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
    public byte[] queryFrom(Container container, DnsQuery query) throws IOException {
        if (namespaces.dnsBlocked) {
            throw new SocketTimeoutException("timed out");
        }
        List<IpAddress> client =
                Stream.concat(Stream.of(container), served.stream())
                        .filter(it -> it.netns().equals(container.netns()))
                        .map(Container::address)
                        .distinct()
                        .toList();
        CompletableFuture<byte[]> response = handler.answer(query, client, MemoryDns::noUpstream);
        if (!response.isDone()) {
            host.sleep(TimeUnit.MILLISECONDS.toNanos(1)); // lets the loop for stable addresses run
        }
        return response.join();
    }

    @Override
    public void close() {}
}
