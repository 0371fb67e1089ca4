// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Keeps the stable addresses of this node's containers current. The public methods are
/// thread-safe. The work runs on the loop `stable`, which starts only when a container has such an
/// address.
@SuppressWarnings("ReferenceEquality") // the map is replaced when it changes
public final class StableAddresses implements AutoCloseable {
    /// New names wake the loop at once. It polls for nodes that become unreachable.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    /// How many clients one run updates unasked, so that a query waits for no more than these.
    private static final int BATCH = 24;

    /// How long the results of earlier batches wait for the remaining batches.
    private static final long PUBLISH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Query(
            List<IpAddress> client, String name, CompletableFuture<IpAddress> result) {}

    private final Host host;
    private final LiveMap map;
    private final Services services;
    private final AddressTranslator translator;
    private final StableFile file;
    private final GivenAddresses given;
    private final Loop loop;
    private final long startNanos;
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean outdated = new AtomicBoolean();

    /// The DNS server's quota limits the length of this queue.
    private final Queue<Query> queries = new ConcurrentLinkedQueue<>();

    private final Map<StableClient, ClientSchedule> clients = new LinkedHashMap<>();

    /// The clients whose rules may have to change, in the order in which they are served.
    private final SequencedSet<StableClient> waiting = new LinkedHashSet<>();

    /// The clients that have been given a known address since the last run.
    private final Set<StableClient> answered = ConcurrentHashMap.newKeySet();

    private @Nullable NetworkMap lastMap;
    private boolean unpublished;
    private long publishedNanos;
    private long lastRunNanos;
    private volatile List<Diagnosis> problems = List.of();

    public StableAddresses(Host host, LiveMap map, Services services, Path runDirectory) {
        this.host = host;
        this.map = map;
        this.services = services;
        this.translator = host.openTranslator();
        this.file = new StableFile(RuntimeBackup.in(runDirectory).directory());
        this.given = new GivenAddresses(map, file);
        this.startNanos = host.nanoTime();
        this.lastRunNanos = startNanos;
        this.publishedNanos = startNanos;
        this.loop = host.loop("stable", this::run);
    }

    /// Removes a node, but keeps the names that its containers have looked up. A proxy that runs on
    /// during `leave` and a new `join` never looks them up again. The replicas are dropped, because
    /// their addresses may belong to other containers in the next cluster.
    public static void keepNamesDuring(Loop.Task removal, Path runDirectory) throws IOException {
        List<StableFile.Entry> kept =
                new StableFile(RuntimeBackup.in(runDirectory).directory()).withoutReplicas();
        removal.run();
        if (!kept.isEmpty()) {
            var file = new StableFile(RuntimeBackup.in(runDirectory).directory());
            file.set(kept);
            file.flush(0);
        }
    }

    /// Continues the work of the previous agent. Call it once the containers' names are known.
    public void resume() {
        if (!file.entries().isEmpty()) {
            start();
        }
    }

    private void start() {
        if (started.compareAndSet(false, true)) {
            for (StableFile.Entry entry : file.entries()) {
                clients.put(StableClient.restore(entry), new ClientSchedule(host.nanoTime()));
            }
            loop.start();
        }
    }

    /// Completes once the address works in the client's namespace, and fails if it cannot. An
    /// address that the client already has is returned at once, and checked afterwards. Does not
    /// block.
    ///
    /// @param client the addresses of all attachments in one namespace
    public CompletableFuture<IpAddress> addressOf(List<IpAddress> client, String name) {
        StableClient.Known entry = given.of(client);
        IpAddress address = entry == null ? null : entry.addresses().get(name);
        if (entry != null && address != null) {
            if (answered.add(entry.client())) {
                runSoon();
            }
            return CompletableFuture.completedFuture(address);
        }
        var query = new Query(client, name, new CompletableFuture<>());
        queries.add(query);
        start();
        runSoon();
        return query.result;
    }

    /// Call it when names or containers have changed. Does not block.
    public void wake() {
        if (started.get() && !outdated.getAndSet(true)) {
            runSoon();
        }
    }

    private void runSoon() {
        loop.offer(() -> loop.dueBy(host.nanoTime()));
    }

    public GivenAddresses given() {
        return given;
    }

    public List<Diagnosis> problems() {
        return problems;
    }

    private long run(long nowNanos) {
        NetworkMap now = map.get();
        boolean changed = outdated.getAndSet(false) || now != lastMap || isCatchingUp(lastRunNanos);
        lastMap = now;
        lastRunNanos = nowNanos;
        if (changed) {
            Map<Path, List<Container>> attached = byNamespace(now);
            clients.keySet().removeIf(it -> !it.track(attached, translator));
        }
        Map<StableClient, List<Query>> asked = takeQueries(now, nowNanos);
        try {
            boolean updated = update(now, changed, asked.keySet(), nowNanos);
            unpublished |= changed || updated;
            boolean isLate = nowNanos - publishedNanos >= PUBLISH_NANOS;
            if (unpublished && (waiting.isEmpty() || !asked.isEmpty() || isLate)) {
                unpublished = false;
                publishedNanos = nowNanos;
                given.publish(clients.keySet());
            }
            file.flush(nowNanos);
        } finally {
            asked.forEach((client, list) -> list.forEach(it -> answer(client, it, nowNanos)));
        }
        problems = findProblems(nowNanos);
        if (!waiting.isEmpty()) {
            return host.nanoTime();
        }
        return host.nanoTime() + (clients.isEmpty() ? IDLE_NANOS : POLL_NANOS);
    }

    /// Whether the agent has started so recently that it needs a [CatchUp].
    private boolean isCatchingUp(long nanos) {
        return nanos - startNanos < NetworkMap.CATCH_UP.toNanos();
    }

    private Map<StableClient, List<Query>> takeQueries(NetworkMap now, long nowNanos) {
        Map<StableClient, List<Query>> asked = new HashMap<>();
        for (int left = queries.size(); left > 0; left--) {
            Query query = queries.remove();
            List<Container> attached =
                    query.client.stream()
                            .flatMap(it -> Stream.ofNullable(now.container(it)))
                            .toList();
            if (attached.isEmpty()) {
                query.result.completeExceptionally(
                        new IOException("the container is not attached"));
                continue;
            }
            StableClient client =
                    clients.keySet().stream()
                            .filter(it -> attached.stream().anyMatch(it::owns))
                            .findFirst()
                            .orElseGet(StableClient::new);
            ClientSchedule schedule =
                    clients.computeIfAbsent(client, _ -> new ClientSchedule(nowNanos));
            client.claim(attached);
            if (!client.add(query.name)) {
                schedule.refused(
                        StableProblems.tooMany(attached.getFirst().title(), query.name), nowNanos);
            }
            asked.computeIfAbsent(client, _ -> new ArrayList<>()).add(query);
        }
        if (!asked.isEmpty()) {
            Map<Path, List<Container>> attached = byNamespace(now);
            asked.keySet().stream()
                    .filter(it -> !it.track(attached, translator))
                    .forEach(clients::remove);
        }
        return asked;
    }

    private static Map<Path, List<Container>> byNamespace(NetworkMap map) {
        return map.local().containers().stream().collect(Collectors.groupingBy(Container::netns));
    }

    private void answer(StableClient client, Query query, long nowNanos) {
        ClientSchedule schedule = clients.get(client);
        IpAddress address = client.workingAddress(query.name);
        if (schedule != null && address != null) {
            query.result.complete(address);
        } else if (schedule != null && schedule.awaitsRetry(nowNanos)) {
            queries.add(query);
        } else {
            query.result.completeExceptionally(new IOException("the address is not available"));
        }
    }

    /// Returns whether any namespace needed an update.
    private boolean update(
            NetworkMap now, boolean changed, Set<StableClient> asking, long nowNanos) {
        CatchUp catchUp =
                isCatchingUp(nowNanos) ? CatchUp.of(now, services.isCurrent()) : CatchUp.done(now);
        clients.forEach(
                (client, schedule) -> {
                    if (answered.remove(client)) {
                        schedule.queried();
                    }
                    if (schedule.isVerificationDue(false, nowNanos)
                            || (changed && !services.isStarting(client.ownAddresses()))) {
                        waiting.add(client);
                    }
                });
        answered.removeIf(it -> !clients.containsKey(it));
        Map<StableClient, StableClient.Plan> due = new LinkedHashMap<>();
        asking.forEach(
                it -> plan(it, true, catchUp, nowNanos).ifPresent(plan -> due.put(it, plan)));
        waiting.removeAll(asking);
        while (!waiting.isEmpty() && due.size() < BATCH) {
            StableClient next = waiting.removeFirst();
            plan(next, false, catchUp, nowNanos).ifPresent(plan -> due.put(next, plan));
        }
        if (due.isEmpty()) {
            return false;
        }
        AddressTranslator.Result result =
                translator.apply(due.values().stream().map(StableClient.Plan::update).toList());
        due.forEach((client, plan) -> finish(client, plan, result, nowNanos));
        return true;
    }

    /// Empty unless the client's namespace needs an update.
    ///
    /// @param asks whether a query of the client is waiting
    private Optional<StableClient.Plan> plan(
            StableClient client, boolean asks, CatchUp catchUp, long nowNanos) {
        ClientSchedule schedule = clients.get(client);
        if (schedule == null) {
            return Optional.empty();
        }
        boolean verify = schedule.isVerificationDue(asks, nowNanos);
        StableClient.Plan plan =
                verify || !schedule.isFailing() ? client.plan(services, catchUp) : null;
        if (plan != null && !verify && !client.needsUpdate(plan)) {
            client.applied(plan, false);
            return Optional.empty();
        }
        return Optional.ofNullable(plan);
    }

    private void finish(
            StableClient client,
            StableClient.Plan plan,
            AddressTranslator.Result result,
            long nowNanos) {
        AddressTranslator.Failure failure = result.failures().get(plan.update());
        ClientSchedule schedule = Objects.requireNonNull(clients.get(client));
        String title = client.title();
        if (failure == null) {
            boolean flowsMoved = !result.unfinished().contains(plan.update());
            client.applied(plan, flowsMoved);
            schedule.succeeded(flowsMoved, nowNanos);
        } else if (failure.onlyFlows()) {
            client.applied(plan, false);
            schedule.failed(StableProblems.flowsNotMoved(title, failure.reason()), nowNanos);
        } else {
            client.failed();
            schedule.failed(StableProblems.notInstalled(title, failure.reason()), nowNanos);
        }
    }

    private List<Diagnosis> findProblems(long nowNanos) {
        List<Diagnosis> found = new ArrayList<>();
        clients.forEach(
                (client, schedule) -> {
                    Diagnosis failure = schedule.lastingFailure(nowNanos);
                    if (failure != null && translator.identify(client.path()) != null) {
                        found.add(failure);
                    }
                    Optional.ofNullable(schedule.recentRefusal(nowNanos)).ifPresent(found::add);
                });
        return List.copyOf(found);
    }

    /// Leaves the rules in place, so that the addresses keep working without an agent.
    @Override
    public void close() {
        if (started.getAndSet(true)) {
            loop.stop(Loop.TIMEOUT);
        }
    }
}
