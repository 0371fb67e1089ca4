// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.host.MemoryDns;
import warren.agent.naming.names.Dns;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;

/// When a new client gets the address of `db`, which is on node b and has an access rule.
@ExtendWith(FastCurves.class)
class FirstLookupTest {
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private MemoryContainer db;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        db = MemoryContainer.start(b, "db", null, "job");
        agents.pass(Duration.ofSeconds(10));
    }

    private static CompletableFuture<String> lookUp(MemoryContainer client, String name) {
        return client.agent()
                .host()
                .dns()
                .answer(
                        DnsQuery.parse(Dns.query(name, "A"), false),
                        List.of(client.address()),
                        MemoryDns::noUpstream)
                .thenApply(Dns::read);
    }

    @Test
    void aListedClientIsAdmittedBeforeItGetsTheAddress() throws IOException {
        for (String name :
                List.of("db", "db.backend", "db.warren.internal", "db.short.warren.internal")) {
            for (Agent node : List.of(a, b)) {
                MemoryContainer job = MemoryContainer.startUnnamed(node, "job", null, null);
                job.announce();
                var admitted = lookUp(job, name).thenApply(_ -> job.reaches(db));
                agents.pass(Duration.ofSeconds(1));
                assertTrue(admitted.getNow(false), job + " looks up " + name);
                assertEquals(db.address().toString(), lookUp(job, name).getNow("delayed again"));
                job.stop();
            }
        }
    }

    @Test
    void anUnlistedClientWaitsForOneRoundTrip() throws IOException {
        MemoryContainer guest = MemoryContainer.start(a, "guest", null, null);
        assertTrue(lookUp(guest, "guest").isDone(), "a container without a rule");
        assertTrue(delay(guest).toMillis() < 250);
        assertFalse(guest.reaches(db));
    }

    @Test
    void aSilentAgentDelaysOnlyTheFirstLookup() throws IOException {
        b.kill();
        MemoryContainer job = MemoryContainer.start(a, "job", null, null);
        assertEquals(500, delay(job).toMillis(), 100);
        assertEquals(Duration.ZERO, delay(job));
    }

    /// How long the lookup of `db` takes, in simulated time.
    private Duration delay(MemoryContainer client) {
        long start = a.host().nanoTime();
        var end = lookUp(client, "db").thenApply(_ -> a.host().nanoTime());
        agents.pass(Duration.ofSeconds(1));
        return Duration.ofNanos(end.join() - start);
    }
}
