// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.NodeSettings;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.container.ContainerFile;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.PendingPeer;
import warren.cluster.store.StateFiles;

/// Converts a state directory from format 1, in three phases: check every file, back them all up,
/// replace them. Replacing `records` comes last and commits the migration. Until then each start
/// repeats it, and reads the files that were already replaced from the backup.
public final class Migration {
    private static final Logger LOG = System.getLogger(Migration.class.getName());

    private static final List<String> FILES =
            List.of(
                    NodeFiles.IDENTITY,
                    NodeFiles.TUNNEL_KEY,
                    NodeFiles.SECRETS,
                    NodeFiles.EVICTIONS,
                    NodeFiles.SETTINGS,
                    NodeFiles.ADDRESSES,
                    NodeFiles.CONTAINERS,
                    NodeFiles.RECORDS);

    private final NodeFiles files;
    private final StateDirectory directory;
    private final Map<String, byte[]> originals = new HashMap<>();

    private Migration(NodeFiles files) {
        this.files = files;
        this.directory = files.directory();
    }

    /// Does nothing unless the directory holds a node in format 1.
    ///
    /// @throws IOException naming the file that is damaged or cannot be written; nothing is lost
    public static void run(NodeFiles files) throws IOException {
        byte[] records = files.directory().read(NodeFiles.RECORDS);
        if (records == null) {
            return;
        }
        if (StateFiles.version(records) != Format1.VERSION) {
            if (StateFiles.version(records) > Format1.VERSION && isUnfinished(files.directory())) {
                finish(files.directory());
            }
            return;
        }
        files.refuseNewer();
        Migration migration = new Migration(files);
        try {
            migration.readOriginals();
            migration.convert();
        } finally {
            migration.originals.values().forEach(content -> Arrays.fill(content, (byte) 0));
        }
    }

    private static boolean isUnfinished(StateDirectory directory) {
        return Files.exists(directory.path(NodeFiles.MIGRATING));
    }

    private static void finish(StateDirectory directory) throws IOException {
        directory.delete(NodeFiles.EVICTIONS);
        directory.delete(NodeFiles.MIGRATING);
    }

    private void readOriginals() throws IOException {
        StateDirectory backup = StateDirectory.open(directory.path(NodeFiles.BACKUP));
        for (String name : FILES) {
            byte[] file = directory.read(name);
            if (file != null && StateFiles.version(file) > Format1.VERSION) {
                // Outside a migration, the backup would undo later rotations and evictions.
                if (!isUnfinished(directory)) {
                    throw unusable(
                            NodeFiles.RECORDS,
                            "it has format 1, but "
                                    + name
                                    + " is already migrated and needs a later copy");
                }
                file = backup.read(name);
            }
            if (file != null) {
                originals.put(name, file);
            }
        }
        backup.clearCache();
    }

    private void convert() throws IOException {
        Format1.Records records = parse(NodeFiles.RECORDS, Format1::records);
        ClusterDescriptor cluster = records.cluster();
        Identity self = parse(NodeFiles.IDENTITY, Format1::identity);
        NodeRecord own = NodeRecord.sign(ownContent(records, self), self, cluster.id());
        List<ClusterSecret> held =
                parse(NodeFiles.SECRETS, file -> Format1.secrets(file, cluster.id()));
        List<Format1.Evicted> evicted =
                originals.containsKey(NodeFiles.EVICTIONS)
                        ? parse(NodeFiles.EVICTIONS, Format1::evictions)
                        : List.of();
        StateFiles.SecretsFile secrets =
                SecretConversion.convert(held, evicted, self, cluster.id());
        byte[] addresses =
                originals.containsKey(NodeFiles.ADDRESSES)
                        ? parse(
                                NodeFiles.ADDRESSES,
                                file -> Format1.addresses(file, cluster.network(), self.id()))
                        : null;
        checkUnchangedFormats();

        backUp();
        directory.write(NodeFiles.MIGRATING, new byte[0]);

        directory.write(NodeFiles.IDENTITY, StateFiles.identity(self));
        directory.write(NodeFiles.SECRETS, StateFiles.secrets(secrets));
        if (addresses != null) {
            directory.write(NodeFiles.ADDRESSES, addresses);
        }
        files.savePendingPeers(cluster.id(), peers(records, self, evicted));
        files.saveRecords(cluster, own, List.of());
        finish(directory);

        LOG.log(Level.INFO, "state migrated backup={0}", directory.path(NodeFiles.BACKUP));
        if (evicted.stream().anyMatch(node -> node.lastSecret() >= held.getFirst().number())) {
            LOG.log(
                    Level.WARNING,
                    "an evicted node may know the cluster secret; run `warren secret rotate`"
                            + " once all nodes are upgraded");
        }
    }

    private void checkUnchangedFormats() throws IOException {
        parse(NodeFiles.TUNNEL_KEY, NodeFiles::tunnelKey).destroy();
        var _ = parse(NodeFiles.SETTINGS, NodeSettings::parse);
        var _ = ContainerFile.load(directory);
    }

    private void backUp() throws IOException {
        StateDirectory backup = directory.subdirectory(NodeFiles.BACKUP);
        for (String name : FILES) {
            byte[] original = originals.get(name);
            if (original != null) {
                backup.write(name, original);
            }
        }
        backup.clearCache();
    }

    private NodeContent ownContent(Format1.Records records, Identity self) throws IOException {
        return records.nodes().stream()
                .filter(node -> node.identity().equals(self.key()))
                .findFirst()
                .orElseThrow(() -> unusable(NodeFiles.RECORDS, "it lacks this node's record"))
                .content();
    }

    private static List<PendingPeer> peers(
            Format1.Records records, Identity self, List<Format1.Evicted> evicted) {
        Set<NodeId> excluded = new HashSet<>(Set.of(self.id()));
        evicted.forEach(node -> excluded.add(node.id()));
        return records.nodes().stream()
                .filter(node -> !excluded.contains(node.identity().id()))
                .map(node -> peer(node, records.cluster().network()))
                .toList();
    }

    private static PendingPeer peer(Format1.Node node, OverlayNetwork network) {
        NodeContent content = node.content();
        return new PendingPeer(
                node.identity(),
                content.name(),
                content.endpoints().stream()
                        .map(endpoint -> new HostPort(endpoint.host(), content.joinPort()))
                        .toList(),
                content.claims().stream().filter(network::admits).map(Claim::prefix).toList(),
                true);
    }

    private <T> T parse(String name, Function<byte[], T> parser) throws IOException {
        byte[] file = originals.get(name);
        if (file == null) {
            throw unusable(name, "it is missing");
        }
        try {
            return parser.apply(file);
        } catch (IllegalArgumentException e) {
            throw unusable(name, e.getMessage());
        }
    }

    private IOException unusable(String name, @Nullable String reason) {
        String cause = "cannot migrate " + directory.path(name) + ": " + reason;
        return new IOException(cause + "; restore it and the agent resumes automatically");
    }
}
