// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.Upstream;
import warren.net.IpAddress;

/// Answers a query from the [Zone] or forwards it. It delays a negative response while the name may
/// be about to arrive, so that an existing name is never denied. It delays the address of a
/// container with an access rule until that rule is in force for the client. Thread-safe.
record Resolver(Zone zone, Directory directory, Duration maxDelay) implements DnsHandler {
    /// Below musl's retry interval of 2.5 s.
    static final Duration MAX_DELAY = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(10);

    /// The node's current knowledge. Thread-safe.
    interface Directory {
        NameTable table();

        Scope scope(List<IpAddress> client);

        /// Whether Docker is about to report the names, networks and links of this local container.
        boolean isStarting(List<IpAddress> client);

        /// Completes once the target's access rule is in force for the client.
        CompletableFuture<?> admission(List<IpAddress> client, IpAddress target);

        /// False after a start, until the names of other nodes are up to date.
        boolean isSynchronized();
    }

    @Override
    public CompletableFuture<byte[]> answer(
            DnsQuery query, List<IpAddress> client, Upstream upstream) {
        long deadlineNanos = System.nanoTime() + maxDelay.toNanos();
        CompletableFuture<byte[]> response =
                directory.isStarting(client)
                        ? await(() -> !directory.isStarting(client))
                                .thenCompose(_ -> resolve(query, client, upstream))
                        : resolve(query, client, upstream);
        return response.thenCompose(it -> holdUntilAdmitted(query, client, it, deadlineNanos));
    }

    private CompletableFuture<byte[]> holdUntilAdmitted(
            DnsQuery query, List<IpAddress> client, byte[] response, long deadlineNanos) {
        NameTable table = directory.table();
        if (!table.hasRules() || DnsHeader.answerCount(response) == 0) {
            return CompletableFuture.completedFuture(response);
        }
        CompletableFuture<?>[] admissions =
                Zone.containers(
                                query.name(),
                                table,
                                directory.scope(client),
                                Selection.BEST_AND_PEERS)
                        .stream()
                        .filter(table::hasRule)
                        .map(it -> directory.admission(client, it))
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(admissions)
                .thenApply(_ -> response)
                .completeOnTimeout(
                        response, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private CompletableFuture<byte[]> resolve(
            DnsQuery query, List<IpAddress> client, Upstream upstream) {
        NameTable table = directory.table();
        Scope scope = directory.scope(client);
        byte[] known = zone.lookUp(query, table, scope);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        if (zone.isAuthoritative(query.name()) || Zone.isReserved(query.name(), table, scope)) {
            return confirm(query, client, query.respond(DnsHeader.NXDOMAIN));
        }
        CompletableFuture<byte[]> result =
                upstream.forward(query).thenCompose(response -> review(query, client, response));
        if (!result.isDone() && !directory.table().starting(_ -> true).isEmpty()) {
            // A slow or unreachable upstream must not delay a name that arrives in the meantime.
            Runnable answerIfKnown =
                    () -> Optional.ofNullable(lookUp(query, client)).ifPresent(result::complete);
            var _ =
                    await(() -> result.isDone() || lookUp(query, client) != null)
                            .thenRun(answerIfKnown);
        }
        return result;
    }

    private CompletableFuture<byte[]> review(
            DnsQuery query, List<IpAddress> client, byte[] response) {
        return mayBeOurs(query, response) && !directory.scope(client).isEngineName(query.name())
                ? confirm(query, client, response)
                : CompletableFuture.completedFuture(response);
    }

    private byte @Nullable [] lookUp(DnsQuery query, List<IpAddress> client) {
        return zone.lookUp(query, directory.table(), directory.scope(client));
    }

    /// Whether an upstream response is what a container name gets before this node has learned it.
    private boolean mayBeOurs(DnsQuery query, byte[] response) {
        if (query.type() != DnsQuery.A && query.type() != DnsQuery.AAAA) {
            return false;
        }
        if (DnsHeader.answerCount(response) > 0) {
            return query.type() == DnsQuery.AAAA && zone.endsWithContainerIpv6(response);
        }
        // With `ndots` set, Docker gives an empty response for an unknown single label.
        return DnsHeader.code(response) != DnsHeader.NOERROR || !query.name().contains(".");
    }

    /// Waits for the containers that are starting now. Returns the response if none has the name.
    private CompletableFuture<byte[]> confirm(
            DnsQuery query, List<IpAddress> client, byte[] response) {
        Scope scope = directory.scope(client);
        Set<IpAddress> starting = directory.table().starting(scope::includes);
        if (starting.isEmpty() && directory.isSynchronized()) {
            return CompletableFuture.completedFuture(conclude(query, client, response));
        }
        return await(() -> lookUp(query, client) != null || haveArrived(starting))
                .thenApply(_ -> conclude(query, client, response));
    }

    private boolean haveArrived(Set<IpAddress> starting) {
        return directory.isSynchronized()
                && Collections.disjoint(starting, directory.table().starting(_ -> true));
    }

    private byte[] conclude(DnsQuery query, List<IpAddress> client, byte[] response) {
        boolean certain =
                directory.isSynchronized() || DnsHeader.code(response) != DnsHeader.NXDOMAIN;
        byte[] known = lookUp(query, client);
        if (known != null) {
            return known;
        }
        return certain ? response : query.respond(DnsHeader.SERVFAIL);
    }

    /// Completes once the condition holds, or after the maximum delay. It waits one more interval,
    /// because a container's marker and its names may travel in separate datagrams.
    private CompletableFuture<?> await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + maxDelay.toNanos();
        return CompletableFuture.runAsync(
                () -> {
                    boolean done;
                    do {
                        done = condition.getAsBoolean() || System.nanoTime() - deadline >= 0;
                        LockSupport.parkNanos(POLL.toNanos());
                    } while (!done);
                },
                Thread::startVirtualThread);
    }
}
