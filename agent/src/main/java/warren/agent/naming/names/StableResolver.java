// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.Upstream;
import warren.agent.naming.stable.StableAddresses;
import warren.net.IpAddress;

/// Answers the queries that arrive inside a container's namespace, where `NAME.vip.warren.internal`
/// has a stable address. All other clients get the replicas' addresses for that name. Thread-safe.
record StableResolver(Resolver resolver, StableAddresses addresses) implements DnsHandler {
    private static final String LABEL = ".vip";
    static final String SUFFIX = LABEL + "." + Names.DOMAIN;

    /// Longer than a client waits. It only ensures that the query's quota is released.
    private static final long TIMEOUT_SECONDS = 10;

    /// The ordinary response comes first, because it waits for starting replicas and for their
    /// access rules.
    @Override
    public CompletableFuture<byte[]> answer(
            DnsQuery query, List<IpAddress> client, Upstream upstream) {
        CompletableFuture<byte[]> ordinary = resolver.answer(query, client, upstream);
        String service = serviceOf(query.name());
        if (service == null) {
            return ordinary;
        }
        return ordinary.thenCompose(
                _ ->
                        isRealName(service + LABEL, client)
                                ? ordinary
                                : respond(query, client, service));
    }

    /// The `NAME` of `NAME.vip.warren.internal`; null for any other name.
    static @Nullable String serviceOf(String name) {
        return name.endsWith(SUFFIX) && name.matches("[a-z0-9_.-]+")
                ? name.substring(0, name.length() - SUFFIX.length())
                : null;
    }

    /// A container may be called `web.vip`, and a network `vip`.
    private boolean isRealName(String name, List<IpAddress> client) {
        Resolver.Directory directory = resolver.directory();
        return !directory
                .scope(client)
                .find(directory.table(), name, true, Selection.ALL)
                .isEmpty();
    }

    private CompletableFuture<byte[]> respond(
            DnsQuery query, List<IpAddress> client, String service) {
        if (query.type() != DnsQuery.A) {
            return CompletableFuture.completedFuture(query.respond(DnsHeader.NOERROR));
        }
        return addresses
                .addressOf(client, service)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(address -> query.respondWithAddresses(List.of(address)))
                .exceptionally(_ -> query.respond(DnsHeader.SERVFAIL));
    }
}
