// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.Keyring;
import warren.agent.membership.member.WorkerRoles;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.join.InvitationIssuer;
import warren.cluster.join.Redemption;
import warren.cluster.node.HostPort;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.Eviction;
import warren.control.CancelledInvitation;
import warren.control.Diagnosis;
import warren.control.DialRequest;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.NewInvitation;
import warren.control.RefusedException;
import warren.control.RevokeRequest;
import warren.control.Routes;

/// Issues invitations and decides who may redeem them. One lock serialises all decisions.
public final class Invitations implements InvitationIssuer, Feature {
    private static final Logger LOG = System.getLogger(Invitations.class.getName());

    private static final Metric EXPIRY_SECONDS =
            Metric.of(
                    "warren_invitation_expiry_seconds",
                    "Unix time at which the open invitation expires",
                    "id");
    private static final Metric USES =
            Metric.of(
                    "warren_invitation_uses",
                    "Nodes that the open invitation admits in total",
                    "id");
    private static final Metric REMAINING_USES =
            Metric.of(
                    "warren_invitation_remaining_uses",
                    "Nodes that the open invitation can still admit",
                    "id");

    /// Time servers may step the clock back by this much without suspending invitations.
    private static final long CLOCK_TOLERANCE_SECONDS = 60;

    private final Host host;
    private final NodeCore core;
    private final GossipLoop gossip;
    private final Supplier<List<HostPort>> localSeeds;
    private final InvitationTable table;
    private final InvitationDialer dialer;
    private final RefusedAttempts refused;

    public Invitations(NodeCore core, Supplier<List<HostPort>> localSeeds, InvitationDialer dialer)
            throws IOException {
        this.dialer = dialer;
        this.host = core.host();
        this.core = core;
        this.refused = new RefusedAttempts(host);
        this.gossip = core.gossip();
        this.localSeeds = localSeeds;
        this.table = new InvitationTable(host, core.files().directory(), core.self());
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.INVITATIONS, _ -> list());
        registry.addRoute(Routes.CREATE_INVITATION, request -> create(request, null, null));
        registry.addRoute(Routes.CREATE_DIALED_INVITATION, this::createDialed);
        registry.addRoute(Routes.INVITATION_DIALS, _ -> dialer.status());
        registry.addRoute(Routes.REVOKE_INVITATION, this::revoke);
        registry.addFindings(Check.MEMBER, refused::problems);
        registry.addMetrics(this::addMetrics);
    }

    private NewInvitation createDialed(DialRequest request) throws IOException {
        return create(new InviteRequest(request.ttlSeconds(), 1), request.dial(), null);
    }

    /// @param dial see [DialRequest]; null if the holder connects
    /// @param limits null to admit admins
    public NewInvitation create(
            InviteRequest request, @Nullable String dial, @Nullable WorkerLimits limits)
            throws IOException {
        if (dial != null && Objects.requireNonNullElse(request.uses(), 1) != 1) {
            throw RefusedException.of("an invitation with dial admits one node", "omit uses");
        }
        NewInvitation created =
                issue(request, dial == null ? null : dialer.parseTarget(dial), limits);
        dialHolders();
        return created;
    }

    /// An operator who has configured an endpoint or an entry point has made this node reachable.
    private List<String> natWarning() {
        if (core.map().get().paths().nat() == null
                || !core.settings().current().endpoints().isEmpty()
                || gossip.view().own().entryPoint() != null
                || forwarders().isAnyPublic()) {
            return List.of();
        }
        return List.of(
                "this node is behind NAT, so a host outside can use this invitation only if TCP port "
                        + core.config().joinPort()
                        + " is forwarded here. Otherwise invite from a public member, or use `warren invite --dial HOST`");
    }

    /// @param target the host to dial; null if the holder connects
    private synchronized NewInvitation issue(
            InviteRequest request, @Nullable HostPort target, @Nullable WorkerLimits limits)
            throws IOException {
        long ttl =
                Objects.requireNonNullElse(
                        request.ttlSeconds(), InviteRequest.DEFAULT_TTL.toSeconds());
        int uses = Objects.requireNonNullElse(request.uses(), 1);
        requireRange("ttlSeconds", ttl, InviteRequest.MAX_TTL.toSeconds());
        requireRange("uses", uses, InviteRequest.MAX_USES);
        InvitationId id = new InvitationId(host.random().nextLong());
        Invitation invitation =
                Invitation.issue(core.cluster().id(), core.saved().identity(), id, joinAddresses())
                        .withEntryPoint(forwarders().entryPoint());
        if (limits != null || core.map().get().hasWorkers()) {
            invitation =
                    invitation.as(limits == null ? Invitation.Kind.ADMIN : Invitation.Kind.WORKER);
        }
        long now = host.instant().getEpochSecond();
        IssuedInvitation entry =
                new IssuedInvitation(
                        id,
                        now,
                        now + ttl,
                        uses,
                        evictionHash(gossip.keyring()),
                        List.of(),
                        null,
                        limits);
        if (target != null) {
            invitation = invitation.asDialed();
            dialer.add(id, target); // dropped at the next poll if the invitation is not saved
        }
        table.add(entry);
        refused.acknowledge();
        String expires = entry.status().expires();
        LOG.log(
                Level.INFO,
                "invitation created id={0} expires={1} uses={2}",
                id,
                expires,
                String.valueOf(uses));
        return new NewInvitation(
                invitation.encode(),
                id.toString(),
                expires,
                uses,
                target == null ? natWarning() : List.of(),
                limits == null ? null : WorkerRoles.rights(limits, gossip.networks().table()));
    }

    /// @throws RefusedException if no node could join through this one
    private List<HostPort> joinAddresses() throws RefusedException {
        Diagnosis excluded = core.rejoiner().exclusion();
        if (excluded != null) {
            throw excluded.refusal().withContext("cannot invite: ");
        }
        if (!gossip.pendingPeers().isEmpty()) {
            throw RefusedException.of(
                    "cannot invite: " + Redemption.Denied.MIGRATING.message(),
                    "`warren status` lists them");
        }
        List<HostPort> addresses = Rejoiner.addresses(gossip.view().own());
        if (addresses.isEmpty()) {
            throw RefusedException.of(
                    "this node has no address that others could reach",
                    "run `warren invite` on another admin");
        }
        return forwarders()
                .seeds(
                        Stream.concat(addresses.stream(), localSeeds.get().stream()).toList(),
                        core.settings().current().seeds(),
                        core.map().get().paths().nat() != null);
    }

    private ForwardingWorkers forwarders() {
        return new ForwardingWorkers(gossip.view());
    }

    private synchronized List<InvitationStatus> list() {
        poll();
        return table.entries().stream().map(IssuedInvitation::status).toList();
    }

    private synchronized InvitationStatus revoke(RevokeRequest request) throws IOException {
        String hint = "run `warren invite list` on the node that issued it";
        IssuedInvitation entry;
        try {
            entry = table.find(InvitationId.parse(request.id()));
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), hint);
        }
        if (entry == null) {
            throw RefusedException.of("this node has no invitation " + request.id(), hint);
        }
        IssuedInvitation revoked = entry.close(Redemption.Denied.REVOKED);
        table.replace(revoked);
        refused.acknowledge(entry.id());
        LOG.log(Level.INFO, "invitation revoked id={0}", entry.id());
        return revoked.status();
    }

    /// The invitations that worked until the eviction of a node, the last to expire first. The
    /// result is the same before and after this node learns of that eviction.
    public synchronized List<CancelledInvitation> cancelledBy(NodeId evicted) {
        long before =
                evictionHash(evictedNodes(gossip.keyring()).filter(it -> !it.equals(evicted)));
        long now = host.instant().getEpochSecond();
        String issuer = gossip.view().own().name();
        return table.entries().stream()
                .filter(it -> it.denial() == null || it.denial() == Redemption.Denied.CANCELLED)
                .filter(it -> it.evictions() == before && it.expires() > now)
                .sorted(Comparator.comparingLong(IssuedInvitation::expires).reversed())
                .map(
                        it ->
                                new CancelledInvitation(
                                        it.id().toString(),
                                        issuer,
                                        it.status().expires(),
                                        it.remainingUses()))
                .toList();
    }

    private synchronized void addMetrics(Scrape scrape) {
        for (IssuedInvitation entry : table.entries()) {
            if (entry.denial() == null) {
                String id = entry.id().toString();
                scrape.add(EXPIRY_SECONDS, entry.expires(), id);
                scrape.add(USES, entry.uses(), id);
                scrape.add(REMAINING_USES, entry.remainingUses(), id);
            }
        }
        refused.addMetrics(scrape);
    }

    /// Records expiries as they happen, so that setting the clock back cannot undo them.
    public synchronized void poll() {
        if (!table.entries().isEmpty()) {
            table.refresh(evictionHash(gossip.keyring()));
        }
    }

    /// Starts the attempts that are due for invitations with `--dial`.
    public synchronized void dialHolders() {
        dialer.poll(table::find);
    }

    @Override
    public synchronized Redemption redeem(InvitationId id, NodeId holder) {
        Redemption decision = decide(id, holder);
        if (decision instanceof Redemption.Denied denied) {
            refused.add(id, denied);
        }
        return decision;
    }

    private Redemption decide(InvitationId id, NodeId holder) {
        // One snapshot, so that the secret is never newer than the evictions checked.
        Keyring keys = gossip.keyring();
        table.refresh(evictionHash(keys));
        IssuedInvitation entry = table.find(id);
        if (entry == null) {
            return Redemption.Denied.NOT_FOUND;
        }
        boolean retry = entry.usedBy().contains(holder);
        Redemption.Denied denial = retry ? entry.closed() : entry.denial();
        if (denial != null) {
            return denial;
        }
        if (hasLostNetwork(entry)) {
            return Redemption.Denied.NETWORK_REPLACED;
        }
        if (entry.created() - host.instant().getEpochSecond() > CLOCK_TOLERANCE_SECONDS) {
            return Redemption.Denied.CLOCK_BEHIND;
        }
        if (!gossip.pendingPeers().isEmpty()) {
            return Redemption.Denied.MIGRATING;
        }
        if (!retry) {
            try {
                table.replace(entry.withUse(holder));
            } catch (IOException _) { // `status` reports the cause
                return Redemption.Denied.NOT_SAVED;
            }
        }
        LOG.log(Level.INFO, "invitation redeemed id={0} node={1}", id, holder);
        WorkerLimits limits = entry.limits();
        return limits == null
                ? new Redemption.Granted(keys.newest().clusterSecret())
                : new Redemption.GrantedToWorker(keys.newest().secret().forWorkers(), limits);
    }

    @Override
    public synchronized @Nullable WorkerLimits invitedAs(NodeId node) {
        poll();
        return table.entries().stream()
                .filter(
                        it ->
                                it.limits() != null
                                        && it.closed() == null
                                        && !hasLostNetwork(it)
                                        && it.usedBy().contains(node))
                .findFirst()
                .map(IssuedInvitation::limits)
                .orElse(null);
    }

    private boolean hasLostNetwork(IssuedInvitation entry) {
        WorkerLimits limits = entry.limits();
        return limits != null
                && limits.networks().keySet().stream()
                        .map(gossip.networks().table()::owner)
                        .anyMatch(it -> it != null && limits.conflictsWith(it.subnet(), it.name()));
    }

    private static Stream<NodeId> evictedNodes(Keyring keys) {
        return keys.evictions().stream().map(Eviction::evicted);
    }

    private static long evictionHash(Keyring keys) {
        return evictionHash(evictedNodes(keys));
    }

    private static long evictionHash(Stream<NodeId> evicted) {
        WireWriter ids = new WireWriter();
        evicted.sorted().forEach(ids::put);
        return new WireReader(LabelledHash.of(Long.BYTES, "warren evicted nodes", ids.toBytes()))
                .u64();
    }

    private static void requireRange(String field, long value, long max) throws RefusedException {
        if (value < 1 || value > max) {
            throw RefusedException.of(field + " must be from 1 to " + max, null);
        }
    }
}
