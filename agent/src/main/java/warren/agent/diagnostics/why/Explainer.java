// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.why.decide.WhyReport;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.Observer;
import warren.agent.diagnostics.why.resolve.ConnectionResolver;
import warren.agent.diagnostics.why.resolve.Destinations;
import warren.agent.diagnostics.why.resolve.NetworkSurvey;
import warren.agent.diagnostics.why.resolve.Placements;
import warren.agent.diagnostics.why.resolve.Service;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.diagnostics.why.resolve.TargetResolver;
import warren.cluster.node.Member;
import warren.cluster.secret.Eviction;
import warren.control.Message;
import warren.control.RefusedException;
import warren.control.WhyRefusal;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.control.text.NameList;
import warren.control.text.UserText;
import warren.net.IpAddress;

/// Answers `warren why` in three stages, each of which has a package: `resolve` finds the
/// connections that the user means, `observe` tests them, and `decide` turns the observations into
/// a verdict. The node of each source runs the stages for that source. Thread-safe; blocks for a
/// few seconds if a connection fails.
public final class Explainer {
    private static final int MAX_SOURCES = 8;

    private final DiagnosticClient client;
    private final TargetResolver targets;
    private final ConnectionResolver resolver;
    private final Placements placements;
    private final LocalSource local;
    private final RemoteSource remote;

    public Explainer(ConnectionResolver resolver, Placements placements, Observer tester) {
        this.client = tester.client();
        this.targets = resolver.targets();
        this.resolver = resolver;
        this.placements = placements;
        this.local = new LocalSource(resolver, tester);
        this.remote = new RemoteSource(local, resolver, tester.ports());
    }

    /// One request to the node of a source.
    private record Job(Target source, Service service) {}

    /// Explains whether one node or container reaches another, and why.
    public WhyResult why(WhyRequest request) throws IOException {
        List<String> notes = new ArrayList<>();
        String from = request.from();
        List<Target> named = from == null ? List.of(targets.node(null)) : targets.findSources(from);
        List<Target> sources = from == null ? named : sources(from, named, request.to(), notes);
        Target first = sources.getFirst();
        String sourceName = from == null ? first.name() : label(from, named);
        Service service = Service.parse(request.to(), targets);
        String name = service.name();
        List<Target> destinations = targets.find(name);
        String stable = service.stable();
        Placements.Found placed = Placements.Found.NOTHING;
        // A name that no node knows may still be a link that only the source has.
        if (destinations.isEmpty() && resolver.inSource(first, service) == null) {
            Eviction eviction = targets.eviction(name);
            if (eviction != null) {
                return WhyReport.failure(ConnectionProblems.evicted(eviction.name()))
                        .finish(sourceName, service.toString());
            }
            placed =
                    placements.find(
                            Objects.requireNonNullElse(stable, name),
                            it ->
                                    new NetworkSurvey(targets)
                                            .adviseServer(first, it, service.ports()));
        }
        // A stable name never leads to a sidecar's owner.
        List<Target> owners = stable == null ? owners(name, placed, notes) : List.of();
        List<WhyReport> parts = new ArrayList<>(List.of(WhyReport.notes(notes)));
        try {
            parts.addAll(client.inParallel(jobs(sources, service, owners), this::run));
        } catch (RefusedException e) {
            // Only now, because a source on another node may know the name.
            throw TargetResolver.isUnknownName(e) ? placed.explain(e) : e;
        }
        boolean isOnHostNetwork = first.isNode() && named.isEmpty();
        if (isOnHostNetwork && isShortContainerName(service)) {
            parts.add(WhyReport.failure(ConnectionProblems.hostResolver(sourceName, name)));
        }
        return WhyReport.sum(parts).finish(sourceName, label(service, destinations, owners));
    }

    private List<Job> jobs(List<Target> sources, Service service, List<Target> owners) {
        List<Job> jobs = new ArrayList<>();
        for (Target source : sources) {
            if (owners.isEmpty()) {
                jobs.add(new Job(source, service));
            }
            owners.forEach(
                    it -> jobs.add(new Job(source, service.named(targets.handleFor(source, it)))));
        }
        return jobs;
    }

    private WhyReport run(Job job) throws IOException {
        Member node = job.source.node();
        return node == null
                ? local.test(job.source, job.service, /* forMember= */ false)
                : remote.test(node, job.source, job.service);
    }

    /// See [Request.Why].
    ///
    /// @param address a container or device of this node; null for the node itself
    public Message handle(@Nullable IpAddress address, String to) throws IOException {
        Target source = address == null ? targets.node(null) : targets.on(null, address);
        try {
            return local.test(source, Service.parse(to, targets), /* forMember= */ true)
                    .foundBy(source.nodeName())
                    .finish(source.name(), to);
        } catch (RefusedException e) {
            return new WhyRefusal(e.problem().line(), TargetResolver.isUnknownName(e));
        }
    }

    private boolean isShortContainerName(Service service) {
        return !service.isFullName()
                && !targets.names().viewOf(List.of()).everywhere(service.name()).isEmpty();
    }

    /// As in "db:5432", or "exporter at db:9187" for a sidecar.
    private static String label(Service service, List<Target> named, List<Target> owners) {
        List<String> reachedAt =
                owners.stream().map(it -> service.named(it.name()).toString()).distinct().toList();
        return owners.isEmpty()
                ? service.named(label(service.name(), named)).toString()
                : service.name() + " at " + NameList.of(reachedAt, 2);
    }

    /// The user's own word for an end, but a node's ID becomes its name.
    private static String label(String typed, List<Target> named) {
        return named.stream()
                .filter(it -> it.isNode() && TargetResolver.parse(typed) == null)
                .map(Target::name)
                .findFirst()
                .orElse(UserText.value(typed));
    }

    private List<Target> sources(String name, List<Target> named, String to, List<String> notes)
            throws IOException {
        if (!named.isEmpty()) {
            return Destinations.limit(testable(named, name, notes), MAX_SOURCES, name, notes);
        }
        if (Service.hasPort(name)) {
            throw RefusedException.of(
                    "the source " + name + " cannot have a port",
                    "name the client first, as in `warren why CLIENT SERVER:PORT`");
        }
        Service service = Service.parse(to, targets);
        List<Target> servers = targets.find(service.name());
        Placements.Found placed =
                placements.find(
                        name, it -> new NetworkSurvey(targets).adviseClient(it, servers, service));
        if (placed.owners().isEmpty()) {
            throw placed.explain(targets.notFound(name));
        }
        return owners(name, placed, notes);
    }

    /// A worker may not ask other nodes to test their containers.
    private List<Target> testable(List<Target> sources, String name, List<String> notes) {
        List<Target> own = sources.stream().filter(it -> it.node() == null).toList();
        if (!client.map().get().own().isWorker() || own.isEmpty() || own.size() == sources.size()) {
            return sources;
        }
        notes.add("only this worker's replicas of " + name + " were tested; an admin can test all");
        return own;
    }

    /// The owners to test. Adds a note about each, and about each container that is left out.
    private static List<Target> owners(String name, Placements.Found placed, List<String> notes) {
        List<Target> owners = Destinations.limit(placed.owners(), MAX_SOURCES, name, notes);
        owners.forEach(it -> notes.add(Placements.note(name, it)));
        placed.unusable().forEach(it -> notes.add(it.summary()));
        return owners;
    }
}
