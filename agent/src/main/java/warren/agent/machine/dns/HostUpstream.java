// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Forwards queries to the host's name servers, from the host's namespace. Thread-safe.
record HostUpstream(Servers servers, RandomGenerator random) implements Upstream {
    private static final Logger LOG = System.getLogger(HostUpstream.class.getName());

    /// For each server, the same as in Docker's resolver.
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /// When to try the next server as well. All three are tried within libc's timeout of 5 s.
    private static final Duration STAGGER = Duration.ofMillis(1500);

    interface Servers {
        List<InetSocketAddress> read() throws IOException;
    }

    @Override
    public CompletableFuture<byte[]> forward(DnsQuery query) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        Thread.startVirtualThread(() -> tryAll(query, result));
        return result;
    }

    @Override
    public boolean isExternal() {
        return true;
    }

    private void tryAll(DnsQuery query, CompletableFuture<byte[]> result) {
        try {
            List<Thread> attempts = new ArrayList<>();
            for (InetSocketAddress server : servers.read()) {
                if (!result.isDone()) {
                    attempts.add(Thread.startVirtualThread(() -> tryOne(server, query, result)));
                    attempts.getLast().join(STAGGER);
                }
            }
            for (Thread attempt : attempts) {
                attempt.join();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot read resolv.conf reason={0}", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            result.complete(query.respond(DnsHeader.SERVFAIL));
        }
    }

    private void tryOne(
            InetSocketAddress server, DnsQuery query, CompletableFuture<byte[]> result) {
        try {
            // A random ID and source port are the only protection against forgery (RFC 5452).
            byte[] response =
                    DnsExchange.run(Sockets.HOST, server, query, random.nextInt(1 << 16), TIMEOUT);
            if (!DnsHeader.isServerFailure(response)) {
                result.complete(response);
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "no DNS response server={0} reason={1}", server, e.getMessage());
        }
    }
}
