// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Eviction;
import warren.cluster.store.NewerFormatException;
import warren.cluster.store.PendingPeer;
import warren.cluster.store.PendingPeersFile;
import warren.cluster.store.StateFiles;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.control.Remedy;
import warren.net.PrivateKey;
import warren.tunnel.files.TimestampFiles;

/// The files of a node that belongs to a cluster. `records` is written last and shows that the
/// others are complete: without it the machine counts as uninitialised.
///
/// | file              | content                                     | written by              |
/// |-------------------|---------------------------------------------|-------------------------|
/// | `identity`        | the Ed25519 seed                            | init, join              |
/// | `wireguard.key`   | the tunnel's key, as `wg genkey` prints it  | init, join, rotation    |
/// | `key-age`         | when that key was created                   | reconcile loop          |
/// | `secrets`         | the cluster secrets and the evictions       | init, join, gossip loop |
/// | `secret-age`      | the age of the newest secret                | secret rotation loop    |
/// | `secret-lifetime` | how long the secret file admits nodes       | init, join, state loop  |
/// | `node.json`       | name, endpoints, seeds, subnets, timeout    | init, join, trust       |
/// | `records`         | cluster descriptor, all records and states  | gossip loop             |
/// | `absences`        | departed members, and since when            | gossip loop             |
/// | `descriptions/`   | a cache of the served containers' labels    | discovery loop          |
/// | `names`           | a cache of all nodes' container names       | gossip loop             |
/// | `networks`        | the named networks                          | gossip loop             |
/// | `network-rules`   | the networks' access rules                  | gossip loop             |
/// | `used-networks`   | the network that each local subnet is for   | reconcile loop          |
/// | `addresses`       | claims and allocations                      | reconcile loop          |
/// | `key-owners`      | which node proved to hold a disputed key    | reconcile loop          |
/// | `containers.json` | the attached containers                     | reconcile loop          |
/// | `leases.json`     | the addresses of stopped Docker containers  | reconcile loop          |
/// | `devices.json`    | the devices and their gateway's key         | reconcile loop          |
/// | `device-endpoints`| where each device last connected from       | reconcile loop          |
/// | `exposed.json`    | the exposed machines                        | reconcile loop          |
/// | `rules.json`      | the containers' access rules                | reconcile loop          |
/// | `docker-rules`    | the rules that Docker's containers keep     | Docker loop             |
/// | `protected-names` | the names whose rules protect a container   | reconcile loop          |
/// | `docker-stranded` | Docker connections that `leave` has ended   | leave, `docker enable`  |
/// | `stranded.json`   | the same for the other engines              | leave, status           |
/// | `grants`          | the addresses that other nodes' rules admit | reconcile loop          |
/// | `name-claims`     | the names that sets of data hold or lack    | Docker, reconcile loop  |
/// | `compose-services`| the Compose services that have containers   | Docker loop             |
/// | `events.json`     | what `warren events` lists                  | events loop             |
/// | `interface`       | the `interface` setting and the name in use | init, join, start       |
/// | `docker`          | empty; exists if Docker is enabled          | `docker enable`         |
/// | `cni`             | empty; exists if CNI is enabled             | `cni enable`            |
/// | `allow-overlap`   | empty; exists after `--allow-overlap`       | init, join              |
/// | `invitations`     | issued invitations and their uses           | invite, redemption      |
/// | `worker-invites`  | the same for workers                        | invite, redemption      |
/// | `invitation-dials`| the hosts that invitations dial             | invite, state loop      |
/// | `websocket.pem`   | an entry point's generated certificate      | paths loop              |
/// | `entry-points`    | the URLs at which this node joined          | join                    |
/// | `pending-join`    | the identity that redeemed an invitation    | join                    |
/// | `pending-peers`   | members not met since the migration         | migration, gossip loop  |
/// | `flat-overlay`    | the cluster's ID, if its overlay is flat    | migration, join         |
/// | `handshake-HASH`  | a bound on one key's handshake timestamps   | userspace tunnel        |
/// | `format-1/`       | the files as they were before the migration | migration               |
///
/// Declare the name of each file that the agent writes as a constant here: `LostStateTest` damages
/// every such file.
public record NodeFiles(StateDirectory directory) {
    public static final String BACKUP = "format-1";

    /// Exists while the migration replaces files.
    public static final String MIGRATING = "migrating";

    /// Exists only in format 1.
    public static final String EVICTIONS = "evictions";

    public static final String INVITATIONS = "invitations";
    public static final String WORKER_INVITATIONS = "worker-invites";
    public static final String INVITATION_DIALS = "invitation-dials";

    /// Outlives a failed join, so [#forget()] keeps it.
    public static final String PENDING_JOIN = "pending-join";

    public static final String IDENTITY = "identity";
    public static final String TUNNEL_KEY = "wireguard.key";
    public static final String KEY_AGE = "key-age";
    public static final String SECRETS = "secrets";
    public static final String SECRET_AGE = "secret-age";
    public static final String SECRET_LIFETIME = "secret-lifetime";
    public static final String SETTINGS = "node.json";
    public static final String RECORDS = "records";
    public static final String ABSENCES = "absences";
    public static final String NAMES = "names";
    private static final String NETWORKS = "networks";
    public static final String NETWORK_RULES = "network-rules";
    public static final String USED_NETWORKS = "used-networks";
    public static final String ADDRESSES = "addresses";
    public static final String KEY_OWNERS = "key-owners";
    public static final String CONTAINERS = "containers.json";
    public static final String DEVICES = "devices.json";
    public static final String DEVICE_ENDPOINTS = "device-endpoints";
    public static final String EXPOSED = "exposed.json";
    public static final String RULES = "rules.json";
    public static final String DOCKER_RULES = "docker-rules";
    public static final String PROTECTED_NAMES = "protected-names";
    public static final String DOCKER_STRANDED = "docker-stranded";
    public static final String STRANDED = "stranded.json";
    public static final String EVENTS = "events.json";
    public static final String GRANTS = "grants";
    public static final String NAME_CLAIMS = "name-claims";
    public static final String COMPOSE_SERVICES = "compose-services";
    public static final String CERTIFICATE = "websocket.pem";
    public static final String ENTRY_POINTS = "entry-points";
    public static final String DESCRIPTIONS = "descriptions";
    public static final String LEASES = "leases.json";
    private static final String INTERFACE = "interface";
    public static final String DOCKER = "docker";
    private static final String CNI = "cni";
    private static final String ALLOW_OVERLAP = "allow-overlap";
    private static final String PENDING_PEERS = "pending-peers";
    private static final String FLAT_OVERLAY = "flat-overlay";

    /// 32 bytes in base64, and a newline.
    private static final int KEY_LINE_LENGTH = 45;

    /// Loads the saved node; null if this machine is not a node.
    ///
    /// @throws IOException naming the file that is missing or damaged; no file is changed
    public @Nullable SavedNode load() throws IOException {
        return load(this::readTunnelKey);
    }

    /// Whether the WireGuard key is missing or damaged, and the node would load with another.
    ///
    /// @throws IOException like [#load], for the other files
    public boolean lacksOnlyTunnelKey() throws IOException {
        try {
            PrivateKey _ = readTunnelKey();
            return false;
        } catch (ProblemException _) {
            return load(() -> new PrivateKey(new byte[32])) != null;
        }
    }

    private PrivateKey readTunnelKey() throws IOException {
        return read(TUNNEL_KEY, NodeFiles::tunnelKey, StateProblems.UNIQUE);
    }

    private interface KeySource {
        PrivateKey get() throws IOException;
    }

    private @Nullable SavedNode load(KeySource tunnelKey) throws IOException {
        refuseNewer();
        if (directory.read(RECORDS) == null) {
            return null;
        }
        StateFiles.Records records =
                read(RECORDS, StateFiles::parseRecords, StateProblems.SHARED_IF_ANY);
        Identity identity = read(IDENTITY, StateFiles::parseIdentity, StateProblems.UNIQUE);
        List<KnownNode> others = new ArrayList<>();
        NodeRecord own = null;
        for (KnownNode node : records.nodes()) {
            if (node.record().identity().equals(identity.key())) {
                own = node.record();
            } else {
                others.add(node);
            }
        }
        if (own == null) {
            String what = "the file lacks this node's own record";
            throw new ProblemException(
                    StateProblems.damaged(
                            directory.path(RECORDS), what, StateProblems.SHARED_IF_ANY),
                    null);
        }
        boolean alone = others.stream().noneMatch(node -> node.state().isListed());
        List<Remedy> remedies = alone ? StateProblems.UNIQUE : StateProblems.SHARED;
        ClusterId cluster = records.cluster().id();
        NodeRecord self = own;
        return new SavedNode(
                identity,
                tunnelKey.get(),
                read(SECRETS, file -> parseSecrets(file, cluster, self), remedies).secrets(),
                settings(own),
                records.cluster().withFlatNetwork(isFlat(cluster)),
                own,
                others);
    }

    private static StateFiles.SecretsFile parseSecrets(
            byte[] file, ClusterId cluster, NodeRecord own) {
        StateFiles.SecretsFile secrets = StateFiles.parseSecrets(file);
        if (!secrets.cluster().equals(cluster)) {
            throw new IllegalArgumentException("it belongs to another cluster");
        }
        if (!WorkerPolicy.mayHold(own, secrets.secrets().getFirst())) {
            throw new IllegalArgumentException(
                    "it belongs to " + (own.isWorker() ? "an admin" : "a worker"));
        }
        return secrets;
    }

    private NodeSettings settings(NodeRecord own) throws IOException {
        return read(
                SETTINGS,
                NodeSettings::parse,
                what -> StateProblems.settings(directory.path(SETTINGS), what, own));
    }

    /// Checks all files before any is parsed: a later release may have dropped or changed others,
    /// which must not be mistaken for damage. `names` is only a cache.
    public void refuseNewer() throws IOException {
        for (String name :
                List.of(RECORDS, IDENTITY, SECRETS, ADDRESSES, NETWORKS, PENDING_PEERS)) {
            byte[] file = directory.read(name);
            try {
                if (file != null) {
                    StateFiles.refuseNewer(file);
                }
            } catch (NewerFormatException e) {
                throw new IOException(
                        "cannot use " + directory.path(name) + ": " + e.getMessage(), e);
            }
        }
    }

    /// The file names the cluster only because an older release's `leave` keeps it. So an empty or
    /// truncated one counts, unless it names another cluster.
    private boolean isFlat(ClusterId cluster) throws IOException {
        byte[] file = directory.read(FLAT_OVERLAY);
        if (file == null) {
            return false;
        }
        String text = new String(file, US_ASCII).strip();
        return cluster.toString().startsWith(text)
                || cluster.equals(read(FLAT_OVERLAY, NodeFiles::clusterId, StateProblems.MARKER));
    }

    private static ClusterId clusterId(byte[] file) {
        return ClusterId.parse(new String(file, US_ASCII).strip());
    }

    public List<PendingPeer> pendingPeers(ClusterId cluster) throws IOException {
        return directory.read(PENDING_PEERS) == null
                ? List.of()
                : read(
                        PENDING_PEERS,
                        bytes -> PendingPeersFile.parse(cluster, bytes),
                        what -> StateProblems.pendingPeers(directory.path(PENDING_PEERS), what));
    }

    public void savePendingPeers(ClusterId cluster, List<PendingPeer> peers) throws IOException {
        if (peers.isEmpty()) {
            directory.delete(PENDING_PEERS);
        } else {
            directory.write(PENDING_PEERS, PendingPeersFile.encode(cluster, peers));
        }
    }

    /// Whether files of a node exist although [#load] finds none: it was not created completely, or
    /// its records are lost.
    public boolean hasRemains() {
        return Files.exists(directory.path(IDENTITY));
    }

    /// Saves the keys and settings of a new node. It does not count as a node until its records are
    /// saved too.
    public void saveKeys(
            Identity identity,
            PrivateKey tunnelKey,
            ClusterId cluster,
            List<? extends EpochSecret> secrets,
            NodeSettings settings)
            throws IOException {
        directory.write(IDENTITY, StateFiles.identity(identity));
        saveTunnelKey(tunnelKey);
        List<Epoch> epochs = secrets.stream().map(secret -> new Epoch(secret, null)).toList();
        saveSecrets(cluster, epochs, List.of());
        saveSettings(settings);
    }

    void saveSettings(NodeSettings settings) throws IOException {
        directory.write(SETTINGS, settings.json());
    }

    public void saveTunnelKey(PrivateKey tunnelKey) throws IOException {
        byte[] raw = tunnelKey.toBytes();
        byte[] line = new byte[KEY_LINE_LENGTH];
        line[Base64.getEncoder().encode(raw, line)] = '\n';
        try {
            directory.writeAndWipe(TUNNEL_KEY, line);
        } finally {
            Arrays.fill(raw, (byte) 0);
            Arrays.fill(line, (byte) 0);
        }
    }

    /// Loads the cluster secrets and evictions, which change while the node runs.
    public StateFiles.SecretsFile secrets() throws IOException {
        return read(SECRETS, StateFiles::parseSecrets, StateProblems.SHARED_IF_ANY);
    }

    public void saveSecrets(ClusterId cluster, List<Epoch> epochs, List<Eviction> evictions)
            throws IOException {
        directory.write(
                SECRETS,
                StateFiles.secrets(new StateFiles.SecretsFile(cluster, epochs, evictions)));
    }

    public List<NetworkEntry> networks() throws IOException {
        return directory.read(NETWORKS, NetworkCodec::parseFile, List.of());
    }

    public boolean hasNetworks() throws IOException {
        return directory.read(NETWORKS) != null;
    }

    public void saveNetworks(List<NetworkEntry> entries) throws IOException {
        directory.write(NETWORKS, NetworkCodec.toFile(entries));
    }

    /// Deletes the node's files, `records` first: if the machine stops in between, it is no longer
    /// a node. Also cleans up after a node that could not be created.
    public void forget() throws IOException {
        for (String file :
                List.of(
                        RECORDS,
                        IDENTITY,
                        TUNNEL_KEY,
                        KEY_AGE,
                        SECRETS,
                        SECRET_AGE,
                        SECRET_LIFETIME,
                        SETTINGS,
                        ADDRESSES,
                        ABSENCES,
                        NAMES,
                        NETWORKS,
                        NETWORK_RULES,
                        USED_NETWORKS,
                        KEY_OWNERS,
                        CONTAINERS,
                        LEASES,
                        DEVICES,
                        DEVICE_ENDPOINTS,
                        EXPOSED,
                        RULES,
                        GRANTS,
                        EVENTS,
                        COMPOSE_SERVICES,
                        INVITATIONS,
                        WORKER_INVITATIONS,
                        INVITATION_DIALS,
                        CERTIFICATE,
                        ENTRY_POINTS,
                        INTERFACE,
                        DOCKER,
                        CNI,
                        ALLOW_OVERLAP,
                        PENDING_PEERS,
                        FLAT_OVERLAY,
                        MIGRATING,
                        EVICTIONS)) {
            directory.delete(file);
        }
        if (directory.read(DOCKER_STRANDED)
                == null) { // otherwise those containers keep their rules
            directory.delete(DOCKER_RULES);
        }
        // PROTECTED_NAMES stays, because renamed containers may return if the node joins again.
        directory.deleteSubdirectory(BACKUP);
        directory.deleteSubdirectory(DESCRIPTIONS);
        TimestampFiles.deleteUnused(directory.path(""));
    }

    /// The tunnel's interface that was last used with this setting; null if there was none.
    public @Nullable String interfaceFor(String setting) throws IOException {
        byte[] file = directory.read(INTERFACE);
        if (file == null) {
            return null;
        }
        String line = new String(file, US_ASCII);
        String[] words = line.strip().split(" ", -1);
        // Without the newline the name may be cut short.
        return line.endsWith("\n") && words.length == 2 && words[0].equals(setting)
                ? words[1]
                : null;
    }

    public void saveInterface(String setting, String name) throws IOException {
        if (name.equals(interfaceFor(setting))) {
            return; // no write, so that the agent also starts with a full disk
        }
        directory.write(INTERFACE, (setting + " " + name + "\n").getBytes(US_ASCII));
    }

    public boolean isDockerEnabled() throws IOException {
        return directory.read(DOCKER) != null;
    }

    public void enableDocker(boolean enabled) throws IOException {
        mark(DOCKER, enabled);
    }

    public boolean isCniEnabled() throws IOException {
        return directory.read(CNI) != null;
    }

    public void enableCni(boolean enabled) throws IOException {
        mark(CNI, enabled);
    }

    public boolean isOverlapAllowed() {
        return Files.exists(directory.path(ALLOW_OVERLAP));
    }

    public void allowOverlap(boolean allowed) throws IOException {
        mark(ALLOW_OVERLAP, allowed);
    }

    private void mark(String name, boolean present) throws IOException {
        if (present) {
            directory.write(name, new byte[0]);
        } else {
            directory.delete(name);
        }
    }

    public void saveRecords(ClusterDescriptor cluster, NodeRecord own, List<KnownNode> others)
            throws IOException {
        if (cluster.network().flat() && !isFlat(cluster.id())) {
            directory.write(FLAT_OVERLAY, (cluster.id() + "\n").getBytes(US_ASCII));
        }
        List<KnownNode> all = new ArrayList<>(others);
        all.add(new KnownNode(own, MemberState.ALIVE, 1));
        directory.write(RECORDS, StateFiles.records(cluster, all));
    }

    private <T> T read(String name, Function<byte[], T> parser, List<Remedy> remedies)
            throws IOException {
        return read(
                name, parser, what -> StateProblems.damaged(directory.path(name), what, remedies));
    }

    /// @param problem describes a missing or damaged file, given what is wrong with it
    private <T> T read(String name, Function<byte[], T> parser, Function<String, Diagnosis> problem)
            throws IOException {
        byte[] file = directory.read(name);
        if (file == null) {
            throw new ProblemException(problem.apply(StateProblems.MISSING), null);
        }
        try {
            return parser.apply(file);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(problem.apply(String.valueOf(e.getMessage())), e);
        }
    }

    public static PrivateKey tunnelKey(byte[] file) {
        return PrivateKey.ofBase64(new String(file, US_ASCII).strip());
    }
}
