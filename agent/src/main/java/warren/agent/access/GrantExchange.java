// SPDX-License-Identifier: Apache-2.0
package warren.agent.access;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.host.AgentSocket;
import warren.agent.map.LiveMap;
import warren.agent.map.NetworkMap;
import warren.agent.names.ClientNames;
import warren.agent.names.Names;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.Finding;
import warren.net.IpAddress;

/// Requests grants for the names that gossip reports, issues grants, and recalls stale ones. Sends
/// nothing while all agree. Confined to the reconcile loop, except for [#problems].
public final class GrantExchange {
    private static final Logger LOG = System.getLogger(GrantExchange.class.getName());

    private static final long RECALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// An exchange takes milliseconds, and an agent's restart a few seconds.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AccessControl access;
    private final LiveMap map;
    private final Names names;
    private final AgentSocket socket;
    private final RandomGenerator random;

    // As of the last [#survey].
    private int surveyedLoads;
    private Map<Client, Set<String>> targets = Map.of();
    private Map<NodeId, Set<NamedAddress>> listed = Map.of();
    private Map<NodeId, Set<NamedAddress>> stale = Map.of();
    private List<Client> nodeNames = List.of();

    private boolean surveyDue;
    private long recalledNanos;
    private Map<Finding, Long> foundNanos = Map.of();
    private volatile List<Finding> problems = List.of();

    public GrantExchange(
            AccessControl access,
            LiveMap map,
            Names names,
            AgentSocket socket,
            RandomGenerator random) {
        this.access = access;
        this.map = map;
        this.names = names;
        this.socket = socket;
        this.random = random;
    }

    public void namesChanged() {
        surveyDue = true;
    }

    /// @param from authenticated by the tunnel
    /// @return whether the ruleset may have to change
    public boolean receive(IpAddress from, GrantMessage message) {
        NetworkMap routed = access.routed();
        Member sender = map.get().member(NodeId.of(from));
        if (routed == null || sender == null || !sender.address().equals(from)) {
            return false;
        }
        NodeId id = sender.id();
        switch (message) {
            case GrantMessage.Request request -> {
                respond(sender, request);
                return !access.inForce().filters().quarantined().isEmpty();
            }
            case GrantMessage.Granted granted -> {
                return access.held.session(id).granted(granted, it -> id.equals(routed.owner(it)));
            }
            case GrantMessage.Retry retry -> access.held.session(id).retry(retry);
            case GrantMessage.Recall _ -> access.held.session(id).recalled();
        }
        return false;
    }

    private void respond(Member holder, GrantMessage.Request request) {
        try {
            socket.send(
                    holder.address(),
                    access.issued
                            .respond(holder.id(), request, ClientNames.of(map.get().local()))
                            .encode());
            surveyDue = true;
        } catch (IOException e) { // both nodes report it
            LOG.log(Level.DEBUG, "grants not issued reason={0}", e.getMessage());
        }
    }

    /// Sends what is due. Call it after each change, and at least every second.
    public void poll(long nowNanos) {
        if (access.routed()
                == null) { // an earlier agent's ruleset may admit anything it was granted
            return;
        }
        NetworkMap now = map.get();
        Map<NodeId, Set<NamedAddress>> recalled = stale;
        if (surveyDue || surveyedLoads != access.loads()) {
            survey(now);
        }
        if (!stale.equals(recalled) || nowNanos - recalledNanos >= RECALL_NANOS) {
            recalledNanos = nowNanos;
            reachable(now, stale.keySet())
                    .forEach(it -> socket.send(it.address(), new GrantMessage.Recall().encode()));
        }
        Set<NodeId> issuers = access.held.issuers();
        issuers.addAll(listed.keySet());
        for (Member issuer : reachable(now, issuers)) {
            GrantMessage request =
                    access.held
                            .session(issuer.id())
                            .poll(
                                    listed.getOrDefault(issuer.id(), Set.of()),
                                    issuer.record().content().instance(),
                                    random,
                                    nowNanos);
            if (request != null) {
                socket.send(issuer.address(), request.encode());
            }
        }
        report(findings(now), nowNanos);
    }

    private static List<Member> reachable(NetworkMap now, Set<NodeId> nodes) {
        return nodes.stream()
                .flatMap(id -> Stream.ofNullable(now.member(id)))
                .filter(
                        it ->
                                AccessControl.supportsGrants(it)
                                        && it.state().isListed()
                                        && it.state() != MemberState.DEAD)
                .toList();
    }

    private void survey(NetworkMap now) {
        surveyDue = false;
        surveyedLoads = access.loads();
        stale = access.issued.isEmpty() ? Map.of() : access.stale(now, ClientNames.of(now.local()));
        targets = Client.listedIn(now);
        listed = new TreeMap<>();
        nodeNames = new ArrayList<>();
        for (Client client : targets.keySet()) {
            List<IpAddress> addresses = names.clients(client.key(), client.network());
            for (IpAddress address : addresses) {
                NodeId owner = now.owner(address);
                if (owner != null && !owner.equals(now.own().id())) {
                    listed.computeIfAbsent(owner, _ -> new HashSet<>())
                            .add(new NamedAddress(client.key(), address));
                }
            }
            if (addresses.isEmpty()
                    && names.isTaken(client.key(), client.network())
                    && !client.key().equalsIgnoreCase(now.own().name())) {
                nodeNames.add(client);
            }
        }
    }

    private List<Finding> findings(NetworkMap now) {
        List<Finding> found = new ArrayList<>();
        listed.forEach(
                (id, wanted) -> {
                    Set<NamedAddress> admitted = access.held.session(id).admitted();
                    Set<Client> missing =
                            wanted.stream()
                                    .filter(it -> !admitted.contains(it))
                                    .map(it -> Client.of(it, now.cluster().network()))
                                    .collect(Collectors.toSet());
                    Member issuer = now.member(id);
                    if (!missing.isEmpty() && issuer != null) {
                        found.add(AccessFindings.unconfirmed(issuer, missing, targets));
                    }
                });
        nodeNames.forEach(it -> found.add(AccessFindings.namesNode(it, targets)));
        List<IpAddress> quarantined = access.inForce().filters().quarantined();
        stale.forEach(
                (holder, grants) ->
                        grants.stream()
                                .filter(it -> quarantined.contains(it.address()))
                                .forEach(
                                        it ->
                                                found.add(
                                                        AccessFindings.quarantined(
                                                                now, it, holder))));
        return found;
    }

    private void report(List<Finding> found, long nowNanos) {
        Map<Finding, Long> since = new LinkedHashMap<>();
        found.forEach(it -> since.put(it, foundNanos.getOrDefault(it, nowNanos)));
        foundNanos = since;
        problems =
                since.entrySet().stream()
                        .filter(it -> nowNanos - it.getValue() >= REPORT_NANOS)
                        .map(Map.Entry::getKey)
                        .toList();
    }

    public List<Finding> problems() {
        return problems;
    }
}
