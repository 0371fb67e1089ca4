// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.agent.machine.container.Lease;
import warren.net.IpAddress;

class LeaseMatcherTest {
    private static final IpAddress OLD = IpAddress.parse("10.100.0.1");
    private static final IpAddress WEB = IpAddress.parse("10.100.0.2");
    private static final IpAddress DB = IpAddress.parse("10.100.0.3");

    private final FakeDocker docker = new FakeDocker();

    private List<IpAddress> match(String name, String... unresponsive) throws IOException {
        for (String container : unresponsive) {
            docker.answers.put("/containers/" + container + "/json", "");
        }
        return new LeaseMatcher(docker, Runnable::run, Duration.ZERO)
                .match(
                        name,
                        List.of(new Lease(OLD, "old"), new Lease(WEB, "web"), new Lease(DB, "db")),
                        Set.of());
    }

    @Test
    void aNameInTheRequestDecides() throws IOException {
        assertEquals(List.of(WEB), match("web", "db"));
        assertEquals(List.of(), match("new", "db"));
    }

    @Test
    void withoutANameOnlyLockedContainersMatch() throws IOException {
        assertEquals(List.of(), match(""));
        assertEquals(List.of(WEB, DB), match("", "db", "web"));
    }

    @Test
    void aGrantedAddressIsNotGuessed() throws IOException {
        var matcher = new LeaseMatcher(docker, Runnable::run, Duration.ZERO);
        List<Lease> leases =
                List.of(new Lease(OLD, ""), new Lease(WEB, "web"), new Lease(DB, "db"));
        docker.answers.put("/containers/web/json", "");
        assertEquals(List.of(WEB), matcher.match("", leases, Set.of(OLD, WEB)));
        docker.answers.put("/containers/db/json", "");
        assertEquals(List.of(DB), matcher.match("", leases, Set.of(OLD, WEB)));
    }

    @Test
    void aSwapIsCompleted() throws IOException {
        docker.answers.put("/containers/web/json", "{\"State\":{\"Status\":\"running\"}}");
        assertEquals(List.of(DB, WEB), match("", "db"));
    }

    @Test
    void aStartingDaemonGetsTheNewestLeasesFirst() throws IOException {
        assertEquals(List.of(DB, WEB, OLD), match("", "-", "old", "web", "db"));
    }

    @Test
    @Timeout(30)
    void aLockedContainerIsFoundWithoutTheTimeout() throws IOException {
        Semaphore lock = new Semaphore(0);
        docker.onRequest =
                path -> {
                    if (path.contains("/web/")) {
                        lock.acquireUninterruptibly();
                    }
                };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                assertEquals(
                        List.of(WEB),
                        new LeaseMatcher(docker, threads, Duration.ofHours(1))
                                .match("", List.of(new Lease(WEB, "web")), Set.of()));
            } finally {
                lock.release();
            }
        }
    }

    /// Docker holds a stopping container's lock for a while after it has released the address.
    @Test
    @Timeout(30)
    void theSlowOwnerOfAGrantedAddressIsNotTakenForTheRequester() throws IOException {
        docker.onRequest = path -> LockSupport.parkNanos(path.contains("/web/") ? 300_000_000 : 0);
        List<Lease> leases = List.of(new Lease(WEB, "web"));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var matcher = new LeaseMatcher(docker, threads, Duration.ofHours(1));
            assertEquals(List.of(), matcher.match("", leases, Set.of(WEB)));
            assertEquals(List.of(), matcher.starting("", leases));
        }
    }
}
