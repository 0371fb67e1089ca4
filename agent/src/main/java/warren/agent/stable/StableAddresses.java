// SPDX-License-Identifier: Apache-2.0
package warren.agent.stable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.map.LiveMap;
import warren.agent.map.NetworkMap;
import warren.agent.store.RuntimeBackup;
import warren.agent.translation.AddressTranslator;
import warren.cluster.node.MemberState;
import warren.control.api.Diagnosis;
import warren.net.IpAddress;

/// Keeps the stable addresses of this node's containers current. The private methods run on the
/// loop
/// `stable`, which starts only when a container has such an address. The others are thread-safe.
@SuppressWarnings("ReferenceEquality") // the map is replaced when it changes
public final class StableAddresses implements AutoCloseable {
    /// New names wake the loop at once. It polls for nodes that become unreachable.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    /// How often to check that nothing in a container has removed its rules or routes. A DNS query
    /// causes a check too, unless the last one was within [#RECHECK_NANOS].
    private static final long VERIFY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A failure is reported only after this time, because updates also fail while an engine adds
    /// or
    /// removes the container's link.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// How long after a start the previous agent's rules may stay.
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Query(
            List<IpAddress> client, String name, CompletableFuture<IpAddress> result) {}

    private record Event(Diagnosis problem, long nanos) {}

    /// The schedule of one client.
    private static final class Progress {
        long attemptedNanos;
        @Nullable Event firstFailure;
        @Nullable Event lastRefusal;

        Progress(long attemptedNanos) {
            this.attemptedNanos = attemptedNanos;
        }
    }

    private final Host host;
    private final LiveMap map;
    private final Services services;
    private final AddressTranslator translator;
    private final StableFile file;
    private final Loop loop;
    private final long startNanos;
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean outdated = new AtomicBoolean();

    /// The DNS server's quota limits its length.
    private final Queue<Query> queries = new ConcurrentLinkedQueue<>();

    private final Map<StableClient, Progress> clients = new LinkedHashMap<>();
    private @Nullable NetworkMap lastMap;
    private boolean restored;
    private volatile List<StableFile.Entry> saved;
    private volatile List<Diagnosis> problems = List.of();

    public StableAddresses(Host host, LiveMap map, Services services, Path runDirectory) {
        this.host = host;
        this.map = map;
        this.services = services;
        this.translator = host.openTranslator();
        this.file = new StableFile(RuntimeBackup.in(runDirectory).directory());
        this.saved = file.load();
        this.startNanos = host.nanoTime();
        this.loop = host.loop("stable", this::run);
    }

    /// Continues the work of the previous agent. Call it once the containers' names are known.
    public void resume() {
        if (!saved.isEmpty()) {
            start();
        }
    }

    private void start() {
        if (started.compareAndSet(false, true)) {
            loop.start();
        }
    }

    /// Completes once the address works in the client's namespace, and fails if it cannot. Does not
    /// block.
    ///
    /// @param client the addresses of all attachments in one namespace
    public CompletableFuture<IpAddress> addressOf(List<IpAddress> client, String name) {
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

    /// The name for which a container on this node has this address; null if there is none.
    public @Nullable String nameOf(IpAddress address) {
        return saved.stream()
                .flatMap(it -> it.addresses().entrySet().stream())
                .filter(it -> it.getValue().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    public List<Diagnosis> problems() {
        return problems;
    }

    private long run(long nowNanos) {
        boolean changed =
                outdated.getAndSet(false) || nowNanos - startNanos < CATCH_UP_NANOS + VERIFY_NANOS;
        NetworkMap now = map.get();
        changed |= now != lastMap;
        lastMap = now;
        restore(now, nowNanos);
        List<Container> attached = now.local().containers();
        if (changed || !queries.isEmpty()) {
            clients.keySet().removeIf(it -> !it.track(attached, translator));
        }
        Map<StableClient, List<Query>> asked = takeQueries(now, nowNanos);
        try {
            save();
            update(now, changed, asked.keySet(), nowNanos);
        } finally {
            asked.forEach((client, list) -> list.forEach(it -> answer(client, it)));
        }
        problems = findProblems(nowNanos);
        return host.nanoTime() + (clients.isEmpty() ? IDLE_NANOS : POLL_NANOS);
    }

    private void restore(NetworkMap now, long nowNanos) {
        for (StableFile.Entry entry : restored ? List.<StableFile.Entry>of() : saved) {
            List<Container> attached =
                    now.local().containers().stream()
                            .filter(it -> entry.attachments().contains(it.name()))
                            .toList();
            if (!attached.isEmpty()) {
                clients.put(new StableClient(attached, entry.addresses()), new Progress(nowNanos));
            }
        }
        restored = true;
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
                            .orElseGet(() -> new StableClient(attached, Map.of()));
            Progress progress = clients.computeIfAbsent(client, _ -> new Progress(nowNanos));
            client.claim(attached);
            if (client.addressOf(query.name) == null) {
                progress.lastRefusal =
                        new Event(
                                StableProblems.tooMany(client.container().title(), query.name),
                                nowNanos);
            }
            asked.computeIfAbsent(client, _ -> new ArrayList<>()).add(query);
        }
        asked.keySet().stream()
                .filter(it -> !it.track(now.local().containers(), translator))
                .forEach(clients::remove);
        return asked;
    }

    private void answer(StableClient client, Query query) {
        Progress progress = clients.get(client);
        IpAddress address = client.addresses().get(query.name);
        if (address == null || progress == null || progress.firstFailure != null) {
            query.result.completeExceptionally(new IOException("the address is not available"));
        } else {
            query.result.complete(address);
        }
    }

    private void save() {
        List<StableFile.Entry> entries =
                clients.keySet().stream()
                        .map(it -> new StableFile.Entry(it.attachmentKeys(), it.addresses()))
                        .toList();
        if (!entries.equals(saved)) {
            file.save(entries);
            saved = entries;
        }
    }

    private void update(NetworkMap now, boolean changed, Set<StableClient> asking, long nowNanos) {
        Map<StableClient, StableClient.Plan> due = new LinkedHashMap<>();
        clients.forEach(
                (client, progress) -> {
                    boolean asks = asking.contains(client);
                    boolean failing = progress.firstFailure != null;
                    boolean verify =
                            nowNanos - progress.attemptedNanos
                                    >= (asks || failing ? RECHECK_NANOS : VERIFY_NANOS);
                    if (verify || asks || (changed && !failing)) {
                        StableClient.Plan plan =
                                client.plan(
                                        services,
                                        now.cluster().network(),
                                        it -> isDoubtful(it, now, nowNanos));
                        if (verify || plan.hasChanges()) {
                            due.put(client, plan);
                        } else {
                            client.applied(plan);
                        }
                    }
                });
        if (!due.isEmpty()) {
            Map<AddressTranslator.Update, String> failures =
                    translator.apply(due.values().stream().map(StableClient.Plan::update).toList());
            due.forEach(
                    (client, plan) -> finish(client, plan, failures.get(plan.update()), nowNanos));
        }
    }

    /// After a start, a dead node is only suspect for a few seconds, and its replicas look ready.
    private boolean isDoubtful(Services.Replicas replicas, NetworkMap now, long nowNanos) {
        return nowNanos - startNanos < CATCH_UP_NANOS
                && (!services.isCurrent()
                        || replicas.selected().stream()
                                .flatMap(it -> Stream.ofNullable(now.owner(it)))
                                .flatMap(it -> Stream.ofNullable(now.member(it)))
                                .anyMatch(it -> it.state() == MemberState.SUSPECT));
    }

    private void finish(
            StableClient client, StableClient.Plan plan, @Nullable String failure, long nowNanos) {
        Progress progress = Objects.requireNonNull(clients.get(client));
        progress.attemptedNanos = nowNanos;
        if (failure == null) {
            client.applied(plan);
            progress.firstFailure = null;
            return;
        }
        client.failed();
        if (progress.firstFailure == null) {
            progress.firstFailure =
                    new Event(
                            StableProblems.notInstalled(client.container().title(), failure),
                            nowNanos);
        }
    }

    private List<Diagnosis> findProblems(long nowNanos) {
        List<Diagnosis> found = new ArrayList<>();
        clients.forEach(
                (client, progress) -> {
                    Event failure = progress.firstFailure;
                    if (failure != null
                            && nowNanos - failure.nanos >= REPORT_NANOS
                            && translator.identify(client.container()) != null) {
                        found.add(failure.problem);
                    }
                    Event refusal = progress.lastRefusal;
                    if (refusal != null && nowNanos - refusal.nanos < REFUSAL_NANOS) {
                        found.add(refusal.problem);
                    }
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
