// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.dns.ResolverFiles;
import warren.agent.machine.host.Loop;
import warren.agent.naming.discovery.OwnDescriptions;
import warren.agent.reconcile.Attachments;
import warren.control.Diagnosis;

/// Runs on the Docker loop: follows events, settles access rules, publishes container names, and
/// schedules resyncs. [#run] is confined to the loop; the other methods are thread-safe.
final class DockerWatch implements Loop.TimerHandler, Closeable {
    private static final Logger LOG = System.getLogger(DockerWatch.class.getName());

    /// The interval between resyncs, which are needed because Docker drops events for a subscriber
    /// that falls behind.
    private static final long RESYNC_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// The interval between resyncs after a failure, or while an address belongs to no known
    /// container.
    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// The interval between repetitions of a failed inspection that keeps a container closed.
    private static final long REINSPECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final DockerApi docker;
    private final Attachments attachments;
    private final OwnDescriptions descriptions;
    private final Runnable wakeLoop;
    private final Loop.Work<Boolean> reconcileNetworks;
    private final DockerSubscription subscription;
    private final DockerInventory inventory;
    private final DockerRecovery recovery;
    private final KeptRules kept;
    private final MissingInspections missing = new MissingInspections();

    /// Tasks for the next [#run]. Unlike the loop's own queue, this queue drops nothing, and a
    /// burst of events leads to a single update of the names.
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    /// The time of the current [#run].
    private long runNanos;

    private boolean resyncNow;
    private boolean networksDue;
    private long resyncNanos;

    /// The last time at which every address belonged to a known container, or a resync ran.
    private long consistentNanos;
    private boolean consistent;
    private boolean networksFailed;
    private long reinspectedNanos;

    private volatile DockerRules rules = DockerRules.NONE;
    private volatile @Nullable String inspectionFailure;
    private volatile DockerShares shares = DockerShares.NONE;
    private volatile List<RunningContainer> running = List.of();
    private volatile Set<String> warrenKeys = Set.of();

    /// @param background runs blocking requests, each on its own thread
    /// @param wakeLoop makes the loop call [#run] soon
    /// @param reconcileNetworks returns false if another operation holds the lock, so that the call
    ///     must be repeated
    DockerWatch(
            DockerApi docker,
            Attachments attachments,
            OwnDescriptions descriptions,
            KeptRules kept,
            Executor background,
            Runnable wakeLoop,
            Loop.Work<Boolean> reconcileNetworks) {
        this.docker = docker;
        this.attachments = attachments;
        this.descriptions = descriptions;
        this.wakeLoop = wakeLoop;
        this.reconcileNetworks = reconcileNetworks;
        this.inventory =
                new DockerInventory(
                        docker, background, this::post, () -> runNanos, this::published);
        this.kept = kept;
        inventory.onInspection(this::keepOptions);
        this.recovery = new DockerRecovery(docker, attachments, background);
        this.subscription =
                new DockerSubscription(
                        docker, background, this::post, () -> resyncNow = true, this::apply);
    }

    /// The keys of the addresses that are reserved for Docker.
    static Set<String> held(Attachments attachments) {
        Set<String> keys = new TreeSet<>(attachments.reserved().keySet());
        keys.removeIf(key -> !DockerPlugin.isKey(key));
        return keys;
    }

    /// See [DockerSubscription#dockerIsActive].
    void dockerIsActive() {
        post(subscription::dockerIsActive);
    }

    void networksChanged() {
        post(() -> networksDue = true);
    }

    /// See [DockerSubscription#problem].
    @Nullable Diagnosis connectionProblem() {
        return subscription.problem();
    }

    ResolverFiles resolverFiles(String name) {
        return running.stream()
                .map(RunningContainer::container)
                .filter(it -> it.name().equals(name))
                .map(DockerContainer::resolverFiles)
                .findFirst()
                .orElse(ResolverFiles.UNKNOWN);
    }

    DockerPlacements placements() {
        return new DockerPlacements(
                docker, () -> running, () -> warrenKeys, subscription::isConnected);
    }

    /// Reports the containers that are closed because their access rule is wrong or unknown.
    List<Diagnosis> ruleProblems(long nowNanos) {
        List<Container> attached = attachments.withoutNamedRules();
        DockerRules now = rules;
        missing.update(attached, now.rules().keySet(), nowNanos); // the loop may wait for Docker
        return Stream.concat(
                        now.problems(attached).stream(),
                        missing.problems(inspectionFailure, nowNanos).stream())
                .toList();
    }

    /// Reports mistakes in the containers' labels and mounts.
    List<Diagnosis> discoveryProblems(DiscoverySetting setting) {
        Stream<Diagnosis> mounts =
                running.stream()
                        .flatMap(
                                it ->
                                        Stream.ofNullable(
                                                it.container().mount().problem(it, setting)));
        return Stream.concat(shares.problems(setting.node()).stream(), mounts).toList();
    }

    private Map<String, Availability> published() {
        return attachments.all().stream()
                .collect(Collectors.toMap(Container::name, it -> it.names().availability()));
    }

    private void post(Runnable task) {
        inbox.add(task);
        wakeLoop.run();
    }

    private void keepOptions(String id, @Nullable DockerContainer container) {
        if (container == null) {
            kept.remove(id);
            return;
        }
        container
                .options()
                .forEach(
                        (network, option) -> {
                            if (option instanceof RuleSetting.Valid(AccessRule rule)) {
                                kept.put(id, network, rule);
                            }
                        });
    }

    private void apply(DockerEvent event) {
        if (!event.container().isEmpty()) {
            inventory.apply(event);
        } else if (event.action().equals("create") || event.action().equals("destroy")) {
            networksDue = true;
        }
    }

    @Override
    public long run(long nowNanos) throws IOException {
        runNanos = nowNanos;
        for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
            task.run();
        }
        boolean saved = kept.save();
        inspectionFailure = inventory.failure();
        missing.update(attachments.withoutNamedRules(), rules.rules().keySet(), nowNanos);
        subscription.maintain(nowNanos);
        if (!subscription.isConnected() || !attachments.hasStarted()) {
            return nowNanos + DockerSubscription.RETRY_NANOS;
        }
        if (!attachments.isReady()) { // recovery tries only once, so it has to wait
            boolean _ = publishNames();
            return nowNanos + DockerSubscription.RETRY_NANOS;
        }
        if (consistent) {
            consistentNanos = nowNanos;
        }
        consistent = publishNames() && !inventory.hasFailed() && !networksFailed;
        if (resyncNow
                || nowNanos - resyncNanos >= RESYNC_NANOS
                || nowNanos - consistentNanos >= REPAIR_NANOS) {
            resync(nowNanos);
        }
        if (networksDue) {
            reconcileNetworks();
        }
        boolean reinspects = inspectionFailure != null && !missing.isEmpty();
        if (reinspects && nowNanos - reinspectedNanos >= REINSPECT_NANOS) {
            reinspectedNanos = nowNanos;
            inventory.repeatFailedInspections();
        }
        long pauseNanos =
                networksDue || reinspects || !saved ? DockerSubscription.RETRY_NANOS : REPAIR_NANOS;
        return nowNanos + Math.min(pauseNanos, inventory.nanosUntilChange());
    }

    /// @return whether every address belongs to a known container
    private boolean publishNames() throws IOException {
        Set<String> held = held(attachments);
        shares = inventory.shares(held);
        Map<String, ContainerNames> names = inventory.names(held, shares);
        rules = inventory.rules(held, kept);
        warrenKeys = held;
        running = inventory.running();
        descriptions.set(shares.descriptions()); // before other nodes learn of them
        attachments.setContents(inventory.contents());
        attachments.settleRules(rules.rules());
        attachments.setNames(names);
        return names.size() == held.size();
    }

    private void resync(long nowNanos) throws IOException {
        JsonNode listed = docker.containers();
        inventory.resync(ids(listed.valueStream().filter(DockerWatch::isRelevant)));
        kept.retain(ids(listed.valueStream()));
        resyncNow = false;
        resyncNanos = nowNanos;
        consistentNanos = nowNanos;
        networksDue = true;
        recovery.run(listed, nowNanos);
    }

    private static Set<String> ids(Stream<JsonNode> containers) {
        return containers.map(it -> it.path("Id").stringValue("")).collect(Collectors.toSet());
    }

    /// Sidecars, and containers on the host's network or the default bridge, have no endpoint. A
    /// stopped Compose service still reserves its name within its project. A stopped container on a
    /// user-defined network may have an access rule to keep, which the list does not show.
    private static boolean isRelevant(JsonNode listed) {
        return listed.path("State").stringValue("").matches("running|paused")
                || ComposeLabels.parse(listed.path("Labels"), listed).isReplica()
                || DockerContainer.parse(listed).hasUserDefinedNetwork();
    }

    private void reconcileNetworks() {
        networksDue = false;
        try {
            networksDue = !reconcileNetworks.run();
            networksFailed = false;
            subscription.setRefusal(null);
        } catch (IOException e) {
            subscription.setRefusal(e instanceof DockerUnreachableException down ? down : null);
            LOG.log(Level.WARNING, "cannot update Docker networks reason={0}", e.getMessage());
            networksFailed = true;
            consistent = false;
        }
    }

    @Override
    public void close() throws IOException {
        subscription.close();
    }
}
