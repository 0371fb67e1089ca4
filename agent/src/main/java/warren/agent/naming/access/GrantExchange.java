// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.host.AgentSocket;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.policy.WorkerPolicy;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Requests grants for the names that gossip reports, issues grants, and recalls stale ones. Sends
/// nothing while all agree. Confined to the reconcile loop, except for [#problems].
public final class GrantExchange {
    private static final Logger LOG = System.getLogger(GrantExchange.class.getName());

    private static final long RECALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AccessControl access;
    private final LiveMap map;
    private final Names names;
    private final AgentSocket socket;
    private final AdmissionGate gate;
    private final RandomGenerator random;

    private final AccessFindings findings = new AccessFindings();

    private GrantSurvey survey = GrantSurvey.NONE;
    private int surveyedLoads;
    private boolean surveyDue;
    private long recalledNanos;

    public GrantExchange(NodeCore core, AccessControl access, Names names, AdmissionGate gate) {
        this.access = access;
        this.map = core.map();
        this.names = names;
        this.socket = core.socket();
        this.gate = gate;
        this.random = core.host().random();
    }

    /// @return whether the ruleset has to change, because a Compose service has appeared or gone
    public boolean namesChanged() {
        surveyDue = true;
        return !access.plan(map.get(), names).equals(access.inForce());
    }

    /// @param from authenticated by the tunnel
    /// @return whether the ruleset may have to change
    public boolean receive(IpAddress from, GrantMessage message) {
        Member sender = map.get().memberAt(from);
        if (!access.isRouted() || sender == null) {
            return false;
        }
        NodeId id = sender.id();
        switch (message) {
            case GrantMessage.Request request -> {
                respond(sender, request);
                return !access.inForce().filters().quarantined().isEmpty();
            }
            case GrantMessage.Granted granted -> {
                return access.accept(id, granted);
            }
            case GrantMessage.Retry retry -> access.held.session(id).retry(retry);
            case GrantMessage.Recall _ -> access.held.session(id).recalled();
        }
        return false;
    }

    private void respond(Member holder, GrantMessage.Request request) {
        try {
            Set<NamedAddress> local = access.localClients(map.get()).names();
            if (holder.record().isWorker()) {
                local =
                        local.stream()
                                .filter(it -> WorkerPolicy.mayUse(holder.record(), it.address()))
                                .collect(Collectors.toSet());
            }
            GrantMessage response = access.issued.respond(holder.id(), request, local);
            socket.send(holder.address(), response.encode());
            surveyDue = true;
        } catch (IOException e) { // both nodes report it
            LOG.log(Level.DEBUG, "grants not issued reason={0}", e.getMessage());
        }
    }

    /// Sends what is due. Call it after each change, and at least every second.
    public void poll(long nowNanos) {
        gate.prune(names::withRules);
        if (!access.isRouted()) {
            return; // an earlier agent's ruleset may admit anything it was granted
        }
        NetworkMap now = map.get();
        Map<NodeId, Set<NamedAddress>> recalled = survey.stale();
        if (surveyDue || surveyedLoads != access.loads()) {
            surveyDue = false;
            surveyedLoads = access.loads();
            survey = GrantSurvey.of(now, names, access);
        }
        if (!survey.stale().equals(recalled) || nowNanos - recalledNanos >= RECALL_NANOS) {
            recalledNanos = nowNanos;
            reachable(now, survey.stale().keySet())
                    .forEach(it -> socket.send(it.address(), new GrantMessage.Recall().encode()));
        }
        Set<NodeId> issuers = access.held.issuers();
        issuers.addAll(survey.listed().keySet());
        for (Member issuer : reachable(now, issuers)) {
            GrantSession session = access.held.session(issuer.id());
            Set<NamedAddress> listed = survey.listed().getOrDefault(issuer.id(), Set.of());
            long instance = issuer.record().content().instance();
            GrantMessage request = session.poll(listed, instance, random, nowNanos);
            if (request != null) {
                socket.send(issuer.address(), request.encode());
            }
        }
        findings.update(now, survey, access, nowNanos);
    }

    /// Whether the ruleset admits every listed client whose node can be asked.
    public boolean isComplete() {
        Map<NodeId, Set<NamedAddress>> admitted = access.inForce().grants();
        return surveyedLoads == access.loads()
                && reachable(map.get(), survey.listed().keySet()).stream()
                        .map(Member::id)
                        .allMatch(
                                it ->
                                        admitted.getOrDefault(it, Set.of())
                                                .containsAll(
                                                        survey.listed()
                                                                .getOrDefault(it, Set.of())));
    }

    private static List<Member> reachable(NetworkMap now, Set<NodeId> nodes) {
        return nodes.stream()
                .flatMap(id -> Stream.ofNullable(now.member(id)))
                .filter(it -> it.state().isListed() && it.state() != MemberState.DEAD)
                .toList();
    }

    public List<Diagnosis> problems() {
        return findings.current();
    }
}
