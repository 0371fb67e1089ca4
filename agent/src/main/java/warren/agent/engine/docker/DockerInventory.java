// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.container.Share;
import warren.control.text.UserText;

/// The containers that run, belong to a Compose service or are on a user-defined network, kept
/// current from events. Confined to the Docker loop.
///
/// An inspection blocks while the container is starting, so each inspection has its own thread.
final class DockerInventory {
    private static final Logger LOG = System.getLogger(DockerInventory.class.getName());

    private final DockerApi docker;
    private final Executor background;
    private final Executor loop;
    private final Map<String, DockerContainer> containers = new HashMap<>();
    private final Set<String> inspecting = new HashSet<>();

    /// Containers that changed during their inspection and must be inspected again.
    private final Set<String> stale = new HashSet<>();

    /// The containers that a resync has discovered. Cleared once all of them have been inspected.
    private final Set<String> loading = new HashSet<>();

    /// The containers that a resync has listed, until an inspection of them succeeds.
    private final Set<String> unknown = new HashSet<>();

    private final NetworkLabels networkLabels;
    private final StopSignals signals;
    private final Supplier<Map<String, Availability>> published;
    private @Nullable DockerNames lastNames;
    private boolean failed;

    /// Whether Docker's list of containers has been read.
    private boolean listed;

    /// Why the last inspection of a container has failed, by ID.
    private final Map<String, String> failures = new HashMap<>();

    private BiConsumer<String, @Nullable DockerContainer> listener = (_, _) -> {};

    /// @param published what the node publishes now, by the key of an endpoint. After a start, that
    ///     is what the previous agent knew
    DockerInventory(
            DockerApi docker,
            Executor background,
            Executor loop,
            LongSupplier clock,
            Supplier<Map<String, Availability>> published) {
        this.signals = new StopSignals(clock);
        this.published = published;
        this.docker = docker;
        this.networkLabels = new NetworkLabels(docker);
        this.background = background;
        this.loop = loop;
    }

    /// Passes each inspection to the listener with the container's ID, and null once the container
    /// has been removed.
    void onInspection(BiConsumer<String, @Nullable DockerContainer> next) {
        listener = next;
    }

    /// Why an inspection has failed; null if the last inspection of each container has succeeded.
    @Nullable String failure() {
        return failures.values().stream().findFirst().orElse(null);
    }

    void repeatFailedInspections() {
        List.copyOf(failures.keySet()).forEach(this::inspect);
    }

    /// Replaces the inventory with the containers that have these IDs.
    void resync(Set<String> ids) {
        failed = false;
        listed = true;
        containers.keySet().retainAll(ids);
        networkLabels.clear();
        signals.retain(ids);
        unknown.retainAll(ids);
        failures.keySet().retainAll(ids);
        for (String id : ids) {
            if (!containers.containsKey(id) && !inspecting.contains(id)) {
                loading.add(id);
                unknown.add(id);
            }
            inspect(id);
        }
    }

    /// Whether an inspection has failed since the last resync.
    boolean hasFailed() {
        return failed;
    }

    /// Events that also occur during Docker's shutdown are applied without a request to Docker,
    /// because under socket activation a request would start Docker again.
    void apply(DockerEvent event) {
        String id = event.container();
        loading.remove(id);
        if (inspecting.contains(id)) {
            stale.add(id);
        }
        switch (event.action()) {
            case "create", "connect", "rename" -> inspect(id);
            case "start" -> {
                signals.forget(id);
                inspect(id);
            }
            case "kill" -> signals.add(id, event.signal(), containers.get(id));
            case "disconnect" ->
                    containers.computeIfPresent(id, (_, it) -> it.without(event.network()));
            case "destroy" -> {
                containers.remove(id);
                failures.remove(id);
                listener.accept(id, null);
            }
            default -> containers.computeIfPresent(id, (_, it) -> it.after(event.action()));
        }
    }

    /// The names of the endpoints with these keys, where known.
    Map<String, ContainerNames> names(Set<String> keys, DockerShares shares) {
        if (loading.stream().noneMatch(inspecting::contains)) {
            loading.clear();
        }
        DockerNames snapshot = new DockerNames(containers.values(), keys, lastNames);
        lastNames = snapshot;
        Set<String> undescribed = undescribed();
        Map<String, Availability> before = undescribed.isEmpty() ? Map.of() : published.get();
        Map<String, ContainerNames> names = new HashMap<>();
        containers.forEach(
                (id, container) -> {
                    Map<String, ContainerNames> own =
                            snapshot.of(
                                    id,
                                    container,
                                    key ->
                                            new Availability(
                                                    container.state().isHealthy(),
                                                    readiness(id, container),
                                                    sharesAt(key, shares, before, undescribed),
                                                    container.state().hasHealthCheck()));
                    // A container that is also on a bridge keeps its stored names until the other
                    // containers on that bridge have been inspected.
                    if (!loading.contains(id) || own.size() == container.endpoints().size()) {
                        names.putAll(own);
                    }
                });
        return names;
    }

    EngineContents contents() {
        Set<ServiceId> services = new HashSet<>();
        for (DockerContainer container : containers.values()) {
            ComposeLabels compose = container.labels().compose();
            if (compose.isReplica()) {
                services.add(compose.toProject().id());
            }
        }
        Set<String> known = containers.keySet();
        return new EngineContents(
                listed && known.containsAll(inspecting) && known.containsAll(failures.keySet()),
                services,
                DockerData.sets(containers.values()));
    }

    List<RunningContainer> running() {
        return containers.entrySet().stream()
                .filter(it -> it.getValue().state().running())
                .map(it -> RunningContainer.of(it.getKey(), it.getValue(), containers))
                .toList();
    }

    DockerShares shares(Set<String> keys) {
        return new DockerShares(containers, unknown, keys, this::readiness);
    }

    /// The IDs of the containers whose inspection or description is still missing.
    private Set<String> undescribed() {
        Set<String> ids = new HashSet<>(unknown);
        containers.forEach(
                (id, container) -> {
                    if (container.needsDescription()) {
                        ids.add(id);
                    }
                });
        return ids;
    }

    /// After a start of the agent, a container stays shared while it waits for its description.
    private static List<Share> sharesAt(
            String key,
            DockerShares shares,
            Map<String, Availability> before,
            Set<String> undescribed) {
        if (before.isEmpty() && shares.at(key).isEmpty()) { // most containers, at each event
            return List.of();
        }
        Stream<Share> waiting =
                before.getOrDefault(key, Availability.READY).shares().stream()
                        .filter(
                                share ->
                                        undescribed.stream()
                                                .anyMatch(id -> id.startsWith(share.id())));
        return Stream.concat(shares.at(key).stream(), waiting)
                .sorted(Comparator.comparing(Share::id))
                .toList();
    }

    private Readiness readiness(String id, DockerContainer container) {
        if (signals.remainingNanos(id, container.stop()) > 0) {
            return Readiness.STOPPING;
        }
        boolean isHook = container.labels().compose().role() == ComposeLabels.Role.HOOK;
        return isHook && !container.state().paused()
                ? Readiness.STARTING
                : container.state().readiness();
    }

    /// How long until the next container no longer counts as stopping.
    long nanosUntilChange() {
        return containers.entrySet().stream()
                .mapToLong(it -> signals.remainingNanos(it.getKey(), it.getValue().stop()))
                .filter(it -> it > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// See [DockerRules#of].
    DockerRules rules(Set<String> keys, KeptRules kept) {
        return DockerRules.of(containers, keys, kept);
    }

    private void inspect(String id) {
        if (inspecting.add(id)) {
            background.execute(() -> inspectInBackground(id));
        }
    }

    private void inspectInBackground(String id) {
        try {
            DockerContainer container = fetch(id);
            loop.execute(() -> inspected(id, container));
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot inspect container id={0} reason={1}",
                    id,
                    e.getMessage());
            loop.execute(() -> inspectionFailed(id, String.valueOf(e.getMessage())));
        }
    }

    /// Null if the container is gone.
    private @Nullable DockerContainer fetch(String id) throws IOException {
        DockerApi.Response response = docker.get("/containers/" + id + "/json");
        if (response.status() == 404) {
            return null;
        }
        if (!response.isSuccess()) {
            throw new IOException(response.message());
        }
        DockerContainer container = networkLabels.mark(DockerContainer.parse(response.body()));
        if (container.state().running() && !container.endpoints().isEmpty()) {
            container = container.with(container.storage().examine(docker));
        }
        return container.needsDescription() ? describe(id, container) : container;
    }

    /// A second request, because the response lists the variables before the label that selects
    /// them. If it fails, the container is returned as it is, so that its names are published.
    private DockerContainer describe(String id, DockerContainer container) {
        try {
            return container.with(docker.describe(id, container.labels().share()));
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot read the description of container id={0} reason={1}",
                    id,
                    e.getMessage());
            return container;
        }
    }

    private void inspectionFailed(String id, String reason) {
        failures.put(id, UserText.shorten(reason));
        inspecting.remove(id);
        stale.remove(id);
        failed = true;
    }

    private void inspected(String id, @Nullable DockerContainer container) {
        inspecting.remove(id);
        failures.remove(id);
        listener.accept(id, container);
        if (unknown.remove(id) && container != null && wasStopping(id, container)) {
            signals.add(id, String.valueOf(container.stop().signal()), container);
        }
        if (container != null) {
            signals.inspected(id, container.state().started());
        }
        if (container != null && container.needsDescription()) {
            failed = true; // the previous description serves until the retry
            containers.merge(id, container, (old, next) -> next.with(old.description()));
        } else {
            containers.compute(id, (_, _) -> container);
        }
        if (stale.remove(id)) {
            inspect(id);
        }
    }

    /// Whether the previous agent saw the container's stop signal. A restart would have given the
    /// container new endpoints. A sidecar has no endpoint, so its share tells.
    private boolean wasStopping(String id, DockerContainer container) {
        Map<String, Availability> before = published.get();
        Stream<Readiness> states =
                container.endpoints().isEmpty()
                        ? before.values().stream()
                                .flatMap(it -> it.shares().stream())
                                .filter(it -> id.startsWith(it.id()))
                                .map(Share::readiness)
                        : container.endpoints().stream()
                                .map(
                                        it ->
                                                before.getOrDefault(it.key(), Availability.READY)
                                                        .readiness());
        return states.anyMatch(Readiness.STOPPING::equals);
    }
}
