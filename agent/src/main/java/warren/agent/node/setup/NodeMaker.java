// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.AgeFile;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.NodeSettings;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.RangeCheck;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.join.SecretFile;
import warren.agent.membership.join.SecretFileExpiry;
import warren.agent.membership.key.KeyRotation;
import warren.agent.membership.map.EndpointInput;
import warren.agent.membership.map.LocalEndpoints;
import warren.agent.membership.websocket.EntryDialing;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinToken;
import warren.cluster.join.PresetSecret;
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.Instance;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordBudget;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.control.Diagnosis;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.RefusedException;
import warren.net.IpPrefix;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;
import warren.wireguard.X25519;

/// Turns a machine into a node: creates its keys, signs its first record, and joins the cluster
/// unless it is the first node. The keys are saved before any other node hears of them. Otherwise a
/// node that cannot save them would stay in the cluster as one that never answers. Confined to the
/// thread that creates the node.
public final class NodeMaker {
    private final Host host;
    private final AgentConfig config;
    private final NodeFiles files;
    private final Snapshot snapshot;
    private final BooleanSupplier superseded;
    private RangeCheck ranges;
    private @Nullable Attempt attempt;

    /// @param last what [#unansweredAttempt()] of the previous maker returned
    /// @param superseded whether another request is waiting for this one to end
    public NodeMaker(
            Host host,
            AgentConfig config,
            Kernel kernel,
            NodeFiles files,
            @Nullable Attempt last,
            BooleanSupplier superseded)
            throws IOException {
        this.attempt = last;
        this.superseded = superseded;
        this.config = config;
        this.host = host;
        this.files = files;
        this.snapshot = kernel.everything();
        boolean allowOverlap = config.get(Settings.ALLOW_OVERLAP);
        this.ranges = new RangeCheck(snapshot, host.connections(), host.dnsServers(), allowOverlap);
    }

    /// The identity with which this machine tried to join a cluster.
    public record Attempt(ClusterId cluster, Keys keys) {}

    /// The last attempt to join, if no member's answer arrived. A member may have admitted this
    /// machine anyway. So the next attempt uses the same keys; otherwise the first identity would
    /// stay in the cluster as a node that never answers.
    public @Nullable Attempt unansweredAttempt() {
        return attempt;
    }

    /// A new node.
    ///
    /// @param welcome the answer of the member that admitted it; null for the first node
    public record NewNode(SavedNode node, JoinDialer.@Nullable Welcome welcome) {}

    /// The first node of a cluster that is created with a secret file.
    ///
    /// @param limit how long the file admits nodes; null for no limit
    public NewNode first(InitRequest request, ClusterSecret preset, @Nullable Duration limit)
            throws IOException {
        NewNode created = first(request, preset);
        saveLifetime(created.node().identity(), new SecretLifetime(limit, Duration.ZERO));
        return created;
    }

    private void saveLifetime(Identity identity, @Nullable SecretLifetime lifetime)
            throws IOException {
        if (lifetime != null) {
            new AgeFile(files.directory(), NodeFiles.SECRET_LIFETIME, identity.id())
                    .save(SecretFileExpiry.toSave(lifetime), host.instant());
        }
    }

    /// @param preset null to generate the secret
    public NewNode first(InitRequest request, @Nullable ClusterSecret preset) throws IOException {
        ranges = ranges.orAllowing(request.allowOverlap());
        String wanted = request.network();
        OverlayNetwork network = wanted == null ? ranges.choose() : network(wanted);
        Diagnosis refusal =
                ranges.refusal(network.prefix(), "choose another range with `--network`");
        if (refusal != null) {
            throw refusal.refusal();
        }
        files.allowOverlap(request.allowOverlap());
        ClusterId cluster =
                preset == null
                        ? ClusterId.random(host.random())
                        : PresetSecret.newCluster(preset, host.random());
        ClusterSecret secret = preset == null ? ClusterSecret.random(host.random()) : preset;
        String name = name(request.name());
        Keys keys = new Keys(host.random());
        NodeSettings settings =
                new NodeSettings(name, endpoints(request.endpoints()), List.of(), List.of(), null);
        ClusterDescriptor descriptor =
                new ClusterDescriptor(cluster, name, network, secret.number());
        NodeRecord record =
                keys.sign(content(settings, keys, cluster, secret.tag()), null, cluster);
        files.saveKeys(keys.identity, keys.tunnelKey, cluster, List.of(secret), settings);
        return new NewNode(keys.node(secret, settings, descriptor, record, List.of()), null);
    }

    /// @param forgetAfter null for a permanent node
    public NewNode joining(JoinRequest request, Credential kind, @Nullable Duration forgetAfter)
            throws IOException {
        ranges = ranges.orAllowing(request.allowOverlap());
        try {
            Credentials credentials =
                    switch (kind) {
                        case TOKEN -> fromToken(request);
                        case INVITATION, WORKER_INVITATION -> redeem(request);
                        case SECRET_FILE -> fromSecretFile(request);
                    };
            files.allowOverlap(request.allowOverlap());
            return joining(credentials, settings(request, credentials.seeds.tcp(), forgetAfter));
        } catch (JoinDialer.NotJoinedException e) {
            if (e.reason() != null) { // a member refused, so none has admitted it
                attempt = null;
            }
            throw JoinCause.explain(e, kind, new HostNetwork(snapshot).ownAddresses())
                    .withContext("cannot join: ");
        } catch (RangeRefused e) {
            // An invitation is refused before it becomes the current attempt.
            if (!kind.isInvitation()) {
                attempt = null;
            }
            throw e.detail.refusal().withContext("cannot join: ");
        }
    }

    /// @param limits null for an admin
    /// @param invitation its issuer is the only node that a new worker believes
    private record Credentials(
            ClusterId cluster,
            EpochSecret secret,
            JoinSeeds seeds,
            @Nullable WorkerLimits limits,
            @Nullable Invitation invitation) {
        boolean isIssuer(IdentityKey node) {
            return invitation != null && invitation.issuer().equals(node);
        }

        Credentials(ClusterId cluster, ClusterSecret secret, JoinSeeds seeds) {
            this(cluster, secret, seeds, null, null);
        }
    }

    private Credentials fromSecretFile(JoinRequest request) throws IOException {
        ClusterSecret secret = SecretFile.parse(request.token());
        JoinSeeds seeds = JoinSeeds.only(request.via(), config);
        return new Credentials(
                SecretFile.findCluster(host, secret, seeds.addresses()), secret, seeds);
    }

    private Credentials fromToken(JoinRequest request) throws RefusedException {
        JoinToken token = token(request.token());
        return new Credentials(
                token.cluster(), token.secret(), seeds(request, token.seeds(), null));
    }

    /// Exchanges the invitation for the secret, and makes its identity that of the current attempt.
    private Credentials redeem(JoinRequest request) throws IOException {
        Invitation invitation = Redeemer.parse(request.token());
        Redeemer redeemer = new Redeemer(host, files.directory(), invitation);
        Keys keys = new Keys(redeemer.identity(), host.random());
        // Reject a bad name or endpoint before it costs a use. Any secret tag will do for that.
        content(settings(request, invitation.seeds(), null), keys, invitation.cluster(), 1);
        JoinSeeds seeds =
                invitation.isDialed()
                        ? JoinSeeds.inbound(request.via(), invitation, config, superseded)
                        : seeds(request, invitation.seeds(), invitation.entryPoint());
        Redeemer.Redeemed redeemed =
                redeemer.redeem(
                        seeds.addresses(),
                        network -> {
                            requireUsableRange(network);
                            return null;
                        });

        attempt = new Attempt(invitation.cluster(), keys);
        return new Credentials(
                invitation.cluster(),
                redeemed.secret(),
                seeds.startingWith(redeemed.at()),
                redeemed.limits(),
                invitation);
    }

    private JoinSeeds seeds(
            JoinRequest request, List<HostPort> listed, @Nullable WebSocketUrl entryPoint)
            throws RefusedException {
        return JoinSeeds.of(request.via(), listed, entryPoint, EntryDialing.proxies(config));
    }

    private NodeSettings settings(
            JoinRequest request, List<HostPort> seeds, @Nullable Duration forgetAfter)
            throws IOException {
        return new NodeSettings(
                name(request.name()),
                endpoints(request.endpoints()),
                seeds,
                List.of(),
                forgetAfter);
    }

    private NewNode joining(Credentials credentials, NodeSettings settings) throws IOException {
        ClusterId id = credentials.cluster;
        EpochSecret secret = credentials.secret;
        Keys keys = keysFor(id);
        NodeContent content = content(settings, keys, id, secret.tag());
        OwnRecord record =
                new OwnRecord(
                        keys,
                        id,
                        credentials.limits == null
                                ? content
                                : content.withLimits(credentials.limits),
                        settings.forgetAfter());
        files.saveKeys(keys.identity, keys.tunnelKey, id, List.of(secret), settings);
        JoinDialer.Welcome welcome = join(credentials, keys.identity, record);
        saveLifetime(keys.identity, welcome.lifetime());
        ClusterDescriptor cluster = welcome.joined().cluster();
        NodeId self = keys.identity.id();
        List<KnownNode> others =
                welcome.joined().nodes().stream()
                        .filter(each -> !each.record().id().equals(self))
                        // Drops ephemeral tombstones, or new nodes would keep passing them on.
                        .filter(each -> each.state().isListed() || !each.record().isEphemeral())
                        .toList();
        return new NewNode(keys.node(secret, settings, cluster, record.newest, others), welcome);
    }

    /// Joins the cluster. Starts the tunnel's process first: the member that admits this node sends
    /// to it through the tunnel at once, and would suspect it if the tunnel came up seconds later.
    private JoinDialer.Welcome join(Credentials credentials, Identity identity, OwnRecord record)
            throws IOException {
        startTunnel();
        JoinInitiator.Objection objection =
                network -> joinRefusal(network, credentials, record.newest);
        return new JoinDialer(
                        host,
                        credentials.cluster,
                        credentials.secret,
                        identity,
                        objection,
                        null,
                        credentials::isIssuer,
                        credentials.invitation)
                .joinPatiently(credentials.seeds.addresses(), record::above);
    }

    private Keys keysFor(ClusterId cluster) {
        Attempt last = attempt;
        Keys keys =
                last != null && last.cluster.equals(cluster) ? last.keys : new Keys(host.random());
        attempt = new Attempt(cluster, keys);
        return keys;
    }

    /// Waits as long as the tunnel is starting, however slow the machine is.
    private void startTunnel() throws IOException {
        Tunnel tunnel = host.tunnel();
        while (true) {
            try {
                tunnel.ensure();
                return;
            } catch (IOException e) {
                if (!tunnel.isStarting()) {
                    throw e;
                }
            }
        }
    }

    public static JoinToken token(String text) throws RefusedException {
        try {
            return JoinToken.parse(text);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(
                    String.valueOf(e.getMessage()),
                    "run `warren invite` or `warren token` on an admin");
        }
    }

    public static OverlayNetwork network(String text) throws RefusedException {
        try {
            return OverlayNetwork.parse(text);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(
                    "not an overlay network: " + e.getMessage(),
                    "write --network CIDR, as in 10.100.0.0/16");
        }
    }

    /// Checks everything that could make this node fail after a member has admitted it. Otherwise
    /// it would stay in the cluster as a node that never answers.
    private @Nullable String joinRefusal(
            OverlayNetwork network, Credentials credentials, NodeRecord record) {
        requireUsableRange(network);
        try {
            int epoch = credentials.secret.number();
            var cluster = new ClusterDescriptor(credentials.cluster, "", network, epoch);
            files.saveRecords(cluster, record, List.of());
            return null;
        } catch (IOException e) {
            return "this node cannot save its state: " + e.getMessage();
        }
    }

    private void requireUsableRange(OverlayNetwork network) {
        Diagnosis refusal = ranges.refusal(network.prefix(), "join a cluster with another range");
        if (refusal != null) {
            throw new RangeRefused(refusal);
        }
    }

    /// Ends an exchange from within its objection, whose result has no room for remedies.
    private static final class RangeRefused extends RuntimeException {
        private static final long serialVersionUID = 1;
        final transient Diagnosis detail;

        RangeRefused(Diagnosis detail) {
            super(detail.summary());
            this.detail = detail;
        }
    }

    private List<HostPort> endpoints(List<String> texts) throws RefusedException {
        return EndpointInput.parse(texts, config.tunnelPort());
    }

    private NodeContent content(NodeSettings settings, Keys keys, ClusterId cluster, int secretTag)
            throws RefusedException {
        List<IpPrefix> overlay =
                List.of(NodeAddress.nodes(cluster), NodeAddress.containers(cluster));
        List<HostPort> endpoints =
                new LocalEndpoints(settings.endpoints(), overlay)
                        .of(new HostNetwork(snapshot), config.tunnelPort());
        NodeContent content;
        try {
            content =
                    new NodeContent(
                            1,
                            Instance.draw(host.instant().getEpochSecond(), host.random()),
                            settings.name(),
                            keys.publicKey,
                            endpoints,
                            config.joinPort(),
                            List.of(),
                            List.of(secretTag));
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), "choose it with --name");
        }
        List<IpPrefix> trusted =
                config.get(Settings.TRUST).stream().limit(NodeContent.MAX_TRUSTED).toList();
        int excess = RecordBudget.excess(content.withTrusted(trusted));
        if (excess > 0) {
            throw RefusedException.of(
                    RecordBudget.overflow("this name and these endpoints", excess),
                    "use fewer or shorter --endpoint names, or a shorter --name");
        }
        return content;
    }

    /// Defaults to the host's name; characters that a node's name may not contain are replaced.
    private static String name(@Nullable String wanted) throws IOException {
        if (wanted != null) {
            return wanted;
        }
        String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        String clean =
                host.replaceAll("[^A-Za-z0-9._-]", "-")
                        .replaceAll("^[^A-Za-z0-9]+|[^A-Za-z0-9]+$", "");
        String name = clean.substring(0, Math.min(clean.length(), NodeContent.MAX_NAME_LENGTH));
        return name.isEmpty() ? "node" : name.replaceAll("[^A-Za-z0-9]+$", "");
    }

    /// The record of a joining node. It is signed again if a member already holds one that is as
    /// new.
    private static final class OwnRecord {
        private final Keys keys;
        private final ClusterId cluster;
        private NodeRecord newest;

        OwnRecord(
                Keys keys, ClusterId cluster, NodeContent content, @Nullable Duration forgetAfter) {
            this.keys = keys;
            this.cluster = cluster;
            this.newest = keys.sign(content, forgetAfter, cluster);
        }

        NodeRecord above(long sequence) {
            if (newest.sequence() <= sequence) {
                newest =
                        keys.sign(
                                newest.content().withSequence(sequence + 1),
                                newest.forgetAfter(),
                                cluster);
            }
            return newest;
        }
    }

    /// The keys of a new node.
    static final class Keys {
        final Identity identity;
        final PrivateKey tunnelKey;
        final PublicKey publicKey;

        Keys(RandomGenerator random) {
            this(Identity.generate(random), random);
        }

        Keys(Identity identity, RandomGenerator random) {
            this.identity = identity;
            tunnelKey = KeyRotation.generate(random);
            publicKey = new X25519().publicKey(tunnelKey);
        }

        NodeRecord sign(NodeContent content, @Nullable Duration forgetAfter, ClusterId cluster) {
            return NodeRecord.signWithOptionalFields(
                    content, null, null, forgetAfter, identity, cluster);
        }

        SavedNode node(
                EpochSecret secret,
                NodeSettings settings,
                ClusterDescriptor cluster,
                NodeRecord own,
                List<KnownNode> others) {
            return new SavedNode(
                    identity, tunnelKey, List.of(secret), settings, cluster, own, others);
        }
    }
}
