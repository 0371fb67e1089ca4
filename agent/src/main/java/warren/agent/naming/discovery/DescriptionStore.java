// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// The descriptions that this node serves. Each node's descriptions are also saved in a file, so
/// that a restarted agent lists the containers of a node whose agent is stopped. The files are only
/// a cache: a failure here never stops the agent. Confined to the discovery loop, except for
/// [#get].
///
/// ```
/// { hash (4) | length (2) | description } …
/// ```
final class DescriptionStore {
    private static final Logger LOG = System.getLogger(DescriptionStore.class.getName());

    /// Keeps other nodes from filling the heap. It has room for about 60,000 typical descriptions.
    static final int MAX_BYTES = 32 << 20;

    private final StateDirectory state;
    private final Map<ContainerKey, EncodedDescription> all = new ConcurrentHashMap<>();
    private final Set<NodeId> unsaved = new LinkedHashSet<>();
    private final Set<NodeId> failed = new HashSet<>();
    private long bytes;

    DescriptionStore(StateDirectory state) {
        this.state = state;
    }

    /// The last version that arrived. A renamed container thus stays listed while its new
    /// description is fetched.
    @Nullable EncodedDescription get(ContainerKey key) {
        return all.get(key);
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void put(NodeId node, EncodedDescription description) {
        EncodedDescription old =
                all.put(new ContainerKey(node, description.shortId()), description);
        bytes += description.length() - (old == null ? 0 : old.length());
        unsaved.add(node);
    }

    /// Removes all other descriptions, and schedules the saves that have failed again.
    void retain(Set<ContainerKey> keys) {

        all.forEach(
                (key, description) -> {
                    if (!keys.contains(key)) {
                        all.remove(key);
                        bytes -= description.length();
                        unsaved.add(key.node());
                    }
                });
        unsaved.addAll(failed);
        failed.clear();
    }

    void load() {
        try (Stream<Path> files = Files.list(state.path(NodeFiles.DESCRIPTIONS))) {
            files.forEach(file -> load(String.valueOf(file.getFileName())));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "no saved descriptions reason={0}", e.toString());
        }
        unsaved.clear();
    }

    private void load(String file) {
        try {
            NodeId node = NodeId.parse(file);
            WireReader in =
                    new WireReader(Objects.requireNonNullElse(directory().read(file), new byte[0]));
            while (in.remaining() > 0) {
                int hash = in.u32();
                EncodedDescription description = EncodedDescription.of(in.take(in.u16()));
                if (description == null || description.hash() != hash) {
                    throw new IOException("it is damaged");
                }
                put(node, description);
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(
                    Level.WARNING,
                    "saved descriptions ignored file={0} reason={1}",
                    file,
                    e.getMessage());
        }
    }

    /// The nodes whose files are out of date.
    List<NodeId> unsaved() {
        return List.copyOf(unsaved);
    }

    void save(NodeId node) {
        unsaved.remove(node);
        WireWriter out = new WireWriter();
        all.forEach(
                (key, it) -> {
                    if (key.node().equals(node)) {
                        out.u32(it.hash()).u16(it.length()).put(it.toBytes());
                    }
                });
        try {
            if (out.length() == 0) {
                directory().delete(node.toString());
            } else {
                directory().write(node.toString(), out.toBytes());
            }
        } catch (IOException e) {
            // `status` already reports a state directory that cannot be written.
            failed.add(node);
            LOG.log(Level.DEBUG, "descriptions not saved reason={0}", e.getMessage());
        }
    }

    /// A new object each time, because a [StateDirectory] keeps a copy of its files in memory.
    private StateDirectory directory() {
        return StateDirectory.open(state.path(NodeFiles.DESCRIPTIONS));
    }
}
