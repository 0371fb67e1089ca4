// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.Keyring;
import warren.agent.naming.access.RefusedFlows;
import warren.agent.naming.names.NameChange;
import warren.agent.naming.names.NameEvents;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Event;
import warren.control.NodeRef;
import warren.control.Routes;
import warren.net.IpAddress;

/// The thread `events`, which compares each state of the cluster with the one before. The first
/// state is the one from disk, so the changes that the agent has missed are recorded when it learns
/// of them. Thread-safe.
///
/// A node that has just joined learns the whole cluster at once. Its history therefore begins only
/// when it has caught up, apart from its own changes.
@SuppressWarnings("ReferenceEquality") // each input is replaced when it changes
public final class EventFeature implements Feature {
    private static final Logger LOG = System.getLogger(EventFeature.class.getName());
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// How long after the history has begun the older networks and rules may still arrive.
    private static final Duration NETWORKS_CATCH_UP = Duration.ofMinutes(1);

    private record State(
            NetworkMap map,
            Keyring keyring,
            NetworkTable networks,
            Map<NodeId, List<NamedAddress>> names) {}

    private final NodeCore core;
    private final Host host;
    private final Names names;
    private final RefusedFlows refusedFlows;
    private final EventLog log;
    private final Loop loop;
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile @Nullable Event ownEviction;

    // Owned by the loop.
    private final NameEvents nameEvents;
    private final RefusalEvents refusals;
    private State last;
    private long startNanos;

    /// The nodes whose first names are no change: this node, and the members whose saved names are
    /// lost.
    private final Set<NodeId> awaitingNames = new HashSet<>();

    public EventFeature(NodeCore core, Names names, RefusedFlows refusedFlows) {
        this.core = core;
        this.host = core.host();
        this.names = names;
        this.refusedFlows = refusedFlows;
        this.log = new EventLog(core.files().directory());
        this.loop = host.loop("events", this::onTimer);
        this.nameEvents = new NameEvents(core.gossip().networks()::table);
        List<Event> saved = log.report().events();
        this.refusals = new RefusalEvents(saved);
        this.ownEviction =
                saved.stream()
                        .filter(
                                it ->
                                        it.kind() == Event.Kind.NODE_EVICTED
                                                && core.self().toString().equals(it.nodeId()))
                        .findFirst()
                        .orElse(null);
        this.last = current();
        core.gossip().names().onChange(this::wake);
        core.gossip().networks().onChange(this::wake);
        names.publisher().onChange(this::wake);
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(
                Routes.EVENTS,
                _ -> {
                    beginIfAlone();
                    loop.run(this::observe);
                    return log.report();
                });
    }

    /// Call it as soon as gossip has restored its state.
    public void start() {
        startNanos = host.nanoTime();
        last = current();
        awaitingNames.add(core.self());
        core.saved().others().stream()
                .filter(it -> it.state().isListed())
                .forEach(it -> awaitingNames.add(it.record().id()));
        awaitingNames.removeAll(last.names.keySet());

        if (log.since() != null) {
            log.add(Event.of(host.instant(), Event.Kind.AGENT_STARTED, last.map.ref(core.self())));
        }
        loop.start();
    }

    public void stop() {
        if (loop.isRunning()) {
            loop.stop(Loop.TIMEOUT);
            log.save();
        }
    }

    /// Does not block.
    public void wake() {
        if (loop.isRunning() && woken.compareAndSet(false, true) && !loop.offer(this::observe)) {
            woken.set(false);
        }
    }

    /// Notes that this node is about to admit a node.
    public void admitted(NodeRecord joiner, IpAddress source) {
        beginIfAlone();
        log.add(
                Event.of(
                                host.instant(),
                                Event.Kind.NODE_ADMITTED,
                                new NodeRef(joiner.name(), joiner.id().toString()))
                        .withAddress(source)
                        .causedBy(core.map().get().ref(core.self())));
    }

    /// When this node first believed that it was evicted; null if it never has.
    public @Nullable String evictedAt() {
        Event event = ownEviction;
        return event == null ? null : event.time();
    }

    private State current() {
        // The names come first, because the map then has the nodes that publish them.
        Map<NodeId, List<NamedAddress>> published = names.published();
        return new State(
                core.map().get(),
                core.gossip().keyring(),
                core.gossip().networks().table(),
                published);
    }

    private void observe() {
        woken.set(false);
        boolean hasCaughtUp = core.gossip().names().isConfirmed();
        State before = last;
        State after = current();
        last = after;
        Instant now = host.instant();
        Instant since = log.since();

        List<Event> all = new ArrayList<>();
        if (after.map.view() != before.map.view()) {
            all.addAll(MemberEvents.between(before.map, after.map, now));
            names.former().addDeparted(before.map, after.map, before.names);
        }
        if (after.keyring != before.keyring) {
            all.addAll(
                    MemberEvents.between(
                            before.keyring,
                            after.keyring,
                            it -> (after.map.member(it) == null ? before : after).map.ref(it),
                            now));
        }
        if (after.networks != before.networks) {
            all.addAll(networkEvents(before.networks, after, now));
        }
        for (NameChange change : NameChange.between(before.names, after.names)) {
            names.former().add(change, after.map);
            if (!awaitingNames.remove(change.node())) {
                all.addAll(nameEvents.of(change, after.map, now, host.nanoTime()));
            }
        }
        all.addAll(nameEvents.settled(after.map, now, host.nanoTime()));

        NodeRef self = after.map.ref(core.self());
        for (Event each : all) {
            if (since != null || self.equals(each.by())) {
                log.add(each);
            }
        }
        if (hasCaughtUp && !after.map.peers().isEmpty()) {
            log.begin(now);
        }
    }

    /// A node without peers has nothing to catch up with, unless its join is still running.
    private void beginIfAlone() {
        if (core.map().get().peers().isEmpty()) {
            log.begin(host.instant());
        }
    }

    private List<Event> networkEvents(NetworkTable before, State after, Instant now) {
        Instant since = log.since();
        long firstVersion =
                since != null && now.isBefore(since.plus(NETWORKS_CATCH_UP))
                        ? since.toEpochMilli()
                        : Long.MIN_VALUE;
        List<Event> all = new ArrayList<>();
        for (NetworkEntry entry : after.networks.entries()) {
            Event event =
                    NetworkEvents.of(before.get(entry.key()), entry, core.cluster().network(), now);
            if (event == null) {
                continue;
            }
            if (core.gossip().networks().hasWritten(entry)) {
                all.add(event.causedBy(after.map.ref(core.self())));
            } else if (entry.version() >= firstVersion) {
                all.add(event);
            }
        }
        return all;
    }

    private long onTimer(long nowNanos) {
        if (nowNanos - startNanos >= PERIOD_NANOS) {
            beginIfAlone();
        }
        observe();
        try {
            refusals.find(refusedFlows.read(), names::addresses, last.map, host.instant())
                    .forEach(log::add);
        } catch (IOException e) { // `status` reports a missing ruleset
            LOG.log(Level.DEBUG, "refusals not read reason={0}", e.getMessage());
        }
        Rejoiner.OwnEviction eviction = ownEviction == null ? core.rejoiner().ownEviction() : null;
        if (eviction != null) {
            Event event =
                    Event.of(host.instant(), Event.Kind.NODE_EVICTED, last.map.ref(core.self()))
                            .withDetail(eviction.author());
            ownEviction = event;
            log.add(event);
        }
        log.saveIfDue(nowNanos);
        return nowNanos + PERIOD_NANOS;
    }
}
