// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.linux.namespace.NamespaceException;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;

/// Keeps one [NamespaceResolver] in the namespace of each attached container, and none in a
/// namespace whose container is gone. Thread-safe.
final class ContainerResolvers {
    private static final Logger LOG = System.getLogger(ContainerResolvers.class.getName());

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// Docker before 28 creates the namespace after its last call to the driver, shortly before it
    /// starts the container's process. A bind mount causes no file event, so its path is polled.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /// After this long without a namespace, fast polling stops and the container is reported.
    private static final Duration NAMESPACE_TIMEOUT = Duration.ofSeconds(10);

    /// A sweep checks this many containers, in turn, so that an idle agent's cost does not grow
    /// with their number. New, changed and failing containers are always checked.
    private static final int CHECKS_PER_SWEEP = 8;

    private record Failure(String container, Diagnosis cause, long atNanos) {}

    private final DnsListener.Shared shared;
    private final Upstream hostUpstream;
    private final long namespaceTimeoutNanos;
    private final Thread watcher =
            Thread.ofPlatform().name("dns-namespaces").daemon().unstarted(this::watch);
    private final Map<NamespaceId, NamespaceResolver> resolvers = new ConcurrentHashMap<>();
    private final Map<NamespaceId, Failure> failures = new ConcurrentHashMap<>();

    /// The namespace that each container last had, by its key.
    private final Map<String, NamespaceId> lastSeen = new ConcurrentHashMap<>();

    /// Starting containers whose namespace does not exist yet.
    private volatile List<Container> awaited = List.of();

    /// Docker's containers whose namespace has been missing for too long.
    private volatile List<Container> overdue = List.of();

    private int nextToCheck;

    /// The attachments of each namespace whose last update succeeded.
    private final Map<NamespaceId, List<Container>> served = new HashMap<>();

    private volatile ContainerDnsRules nextDockerRules = ContainerDnsRules.DOCKER;
    private volatile boolean closed;

    // Guarded by `this`.
    private List<Container> containers = List.of();
    private Map<String, Long> missingSinceNanos = Map.of();
    private ContainerDnsRules hostRules = ContainerDnsRules.forHostServers(List.of());
    private ContainerDnsRules dockerRules = ContainerDnsRules.DOCKER;

    ContainerResolvers(DnsListener.Shared shared, Upstream hostUpstream) {
        this(shared, hostUpstream, NAMESPACE_TIMEOUT);
    }

    ContainerResolvers(
            DnsListener.Shared shared, Upstream hostUpstream, Duration namespaceTimeout) {
        this.namespaceTimeoutNanos = namespaceTimeout.toNanos();
        this.shared = shared;
        this.hostUpstream = hostUpstream;
    }

    synchronized void serve(Collection<Container> attached) {
        containers = List.copyOf(attached);
        lastSeen.keySet()
                .retainAll(containers.stream().map(Container::name).collect(Collectors.toSet()));
        try {
            ContainerDnsRules rules =
                    ContainerDnsRules.forHostServers(HostResolvers.ofContainers());
            if (!rules.equals(hostRules)) {
                hostRules = rules;
                served.clear();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot read resolv.conf reason={0}", e.getMessage());
        }
        reconcile(Set.of());
        if (!containers.isEmpty() && watcher.getState() == Thread.State.NEW) {
            watcher.start();
        }
        LockSupport.unpark(watcher);
    }

    /// See [DnsListeners#guard]. The next sweep applies the change.
    void guard(Set<String> names) {
        nextDockerRules = ContainerDnsRules.forDocker(names);
    }

    private void watch() {
        long sweptNanos = System.nanoTime();
        while (!closed) {
            LockSupport.parkNanos(awaited.isEmpty() ? SWEEP_NANOS : POLL_NANOS);
            if (System.nanoTime() - sweptNanos >= SWEEP_NANOS
                    || awaited.stream().anyMatch(it -> namespaceOf(it) != null)) {
                sweep();
                sweptNanos = System.nanoTime();
            }
        }
    }

    private synchronized void sweep() {
        Set<String> due = new HashSet<>();
        for (int i = 0; i < Math.min(CHECKS_PER_SWEEP, containers.size()); i++) {
            nextToCheck = (nextToCheck + 1) % containers.size();
            due.add(containers.get(nextToCheck).name());
        }
        reconcile(due);
        long nowNanos = System.nanoTime();
        resolvers.values().forEach(resolver -> resolver.expireQueries(nowNanos));
    }

    /// @param due the keys of containers to check even if they have not changed
    private synchronized void reconcile(Set<String> due) {
        if (closed) {
            return;
        }
        if (!nextDockerRules.equals(dockerRules)) {
            dockerRules = nextDockerRules;
            served.clear();
        }
        Map<NamespaceId, List<Container>> wanted = new HashMap<>();
        Set<@Nullable NamespaceId> checked = new HashSet<>();
        List<Container> missing = new ArrayList<>();
        for (Container container : containers) {
            NamespaceId id = lastSeen.get(container.name());
            if (id == null
                    || due.contains(container.name())
                    || !served.getOrDefault(id, List.of()).contains(container)) {
                id = namespaceOf(container);
                checked.add(id);
            }
            if (id != null) {
                lastSeen.put(container.name(), id);
                wanted.computeIfAbsent(id, _ -> new ArrayList<>()).add(container);
            } else if (container.isDocker()) {
                missing.add(container);
            }
        }
        trackMissing(missing, System.nanoTime());
        failures.keySet().retainAll(wanted.keySet());
        served.keySet().retainAll(wanted.keySet());
        wanted.forEach(
                (id, attachments) -> {
                    if (checked.contains(id) || !attachments.equals(served.get(id))) {
                        update(id, attachments);
                    }
                });
        resolvers.forEach(
                (id, resolver) -> {
                    if (!wanted.containsKey(id)) {
                        remove(id, resolver);
                    }
                });
    }

    private void trackMissing(List<Container> missing, long nowNanos) {
        Map<String, Long> since = new HashMap<>();
        List<Container> starting = new ArrayList<>();
        List<Container> late = new ArrayList<>();
        for (Container container : missing) {
            long sinceNanos = missingSinceNanos.getOrDefault(container.name(), nowNanos);
            since.put(container.name(), sinceNanos);
            if (nowNanos - sinceNanos >= namespaceTimeoutNanos) {
                late.add(container);
            } else if (!lastSeen.containsKey(container.name())) {
                starting.add(container);
            }
        }
        missingSinceNanos = since;
        awaited = starting;
        overdue = late;
    }

    /// Null if the container's namespace does not exist.
    private @Nullable NamespaceId namespaceOf(Container container) {
        try (NetworkNamespace namespace = container.openNamespaceIfPresent()) {
            return namespace == null ? null : namespace.id();
        } catch (NamespaceException _) {
            return lastSeen.get(container.name());
        }
    }

    private void update(NamespaceId id, List<Container> attachments) {
        served.remove(id);
        Failure previous = failures.get(id);
        if (previous != null && System.nanoTime() - previous.atNanos < RETRY_NANOS) {
            return;
        }
        try {
            NamespaceResolver resolver = resolvers.get(id);
            if (resolver == null) {
                resolver = new NamespaceResolver(shared, hostUpstream, id, attachments);
                resolvers.put(id, resolver);
            }
            resolver.update(attachments, hostRules, dockerRules, System.nanoTime());
            failures.remove(id);
            served.put(id, attachments);
        } catch (IOException | RuntimeException e) { // one container must not stop the watcher

            String name = attachments.getFirst().title();
            Diagnosis cause =
                    e instanceof ProblemException known
                            ? known.problem()
                            : Diagnosis.of(String.valueOf(e.getMessage()));
            failures.put(id, new Failure(name, cause, System.nanoTime()));
            LOG.log(
                    previous == null ? Level.WARNING : Level.DEBUG,
                    "cannot set up DNS container={0} reason={1}",
                    name,
                    e.getMessage());
        }
    }

    private void remove(NamespaceId id, NamespaceResolver resolver) {
        resolvers.remove(id);
        try (resolver) {
            resolver.removeRules();
        } catch (IOException e) { // usually the namespace is gone, and the rules with it
            LOG.log(Level.DEBUG, "DNS rules not removed reason={0}", e.getMessage());
        }
    }

    List<Diagnosis> problems() {
        Map<Diagnosis, TreeSet<String>> byCause =
                new TreeMap<>(Comparator.comparing(Diagnosis::line));
        for (Failure failure : failures.values()) {
            byCause.computeIfAbsent(failure.cause, _ -> new TreeSet<>()).add(failure.container);
        }
        for (Container container : overdue) {
            String reason =
                    "the agent finds no network namespace for it in "
                            + container.netns().getParent();
            byCause.computeIfAbsent(Diagnosis.of(reason), _ -> new TreeSet<>())
                    .add(container.title());
        }
        return byCause.entrySet().stream()
                .map(it -> DnsProblems.notSetUp(it.getValue(), it.getKey()))
                .toList();
    }

    byte[] queryFrom(Container container, DnsQuery query) throws IOException {
        NamespaceId id = namespaceOf(container);
        NamespaceResolver resolver = id == null ? null : resolvers.get(id);
        if (resolver == null) {
            throw new IOException("the agent has no socket in " + container.netns());
        }
        return resolver.query(query);
    }

    /// Leaves the rules in place for the next agent, and gives queries in flight a moment to
    /// finish.
    synchronized void close() {
        closed = true;
        LockSupport.unpark(watcher);
        resolvers.values().forEach(NamespaceResolver::bypass);
        long start = System.nanoTime();
        do {
            LockSupport.parkNanos(POLL_NANOS);
        } while (!shared.queries().isUnused() && System.nanoTime() - start < DRAIN_NANOS);
        resolvers.values().forEach(NamespaceResolver::close);
    }
}
