// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireguardKeys;
import warren.net.Endpoint;
import warren.net.PublicKey;
import warren.tunnel.files.ServiceFiles;
import warren.tunnel.relay.RotatedKeys;
import warren.tunnel.uapi.UapiValue;

/// The members for which this node relays, and the file from which the relay process reads them.
/// Confined to the `paths` loop.
final class RelayMembers {
    private static final String FILE = "members";

    /// How long a member stays listed without registering again: a few probes may be lost.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    /// @param listed the member's key when it was first listed. The relay's sessions refer to it,
    ///     so it never changes
    /// @param keys its current key and any next key
    /// @param at includes the local address that the member sends to: its NAT accepts no other
    private record Entry(PublicKey listed, List<PublicKey> keys, Endpoint at, long heardNanos) {
        boolean isAt(Endpoint other) {
            return at.withoutSource().equals(other.withoutSource());
        }
    }

    private final Path directory;
    private final Path file;
    private final int mbit;
    private final Map<NodeId, Entry> members = new LinkedHashMap<>();

    /// The entries of the previous agent, until [#update] finds their nodes.
    private final List<Entry> inherited = new ArrayList<>();

    private Map<NodeId, WireguardKeys> peers = Map.of();
    private boolean unsaved;

    RelayMembers(Path directory, int mbit) {
        this.directory = directory;
        this.file = directory.resolve(FILE);
        this.mbit = mbit;
    }

    void load(long nowNanos) throws IOException {
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        Map<PublicKey, List<PublicKey>> rotated = RotatedKeys.parse(lines);
        for (String line : lines) {
            int space = line.indexOf(' ');
            Endpoint at = UapiValue.endpoint(line.substring(space + 1));
            if (space > 0 && at != null) {
                PublicKey listed = PublicKey.ofBase64(line.substring(0, space));
                List<PublicKey> keys = rotated.getOrDefault(listed, List.of(listed));
                inherited.add(new Entry(listed, keys, at, nowNanos));
                unsaved = true; // the limit may have changed
            }
        }
    }

    boolean isEmpty() {
        return members.isEmpty() && inherited.isEmpty();
    }

    @Nullable Endpoint endpoint(NodeId member) {
        Entry entry = members.get(member);
        return entry == null ? null : entry.at;
    }

    /// Lists one of the peers of the last [#update].
    void put(NodeId member, Endpoint at, long nowNanos) {
        WireguardKeys keys = Objects.requireNonNull(peers.get(member));
        Entry before = members.get(member);
        if (before == null || !before.isAt(at)) {
            members.values().removeIf(each -> each.isAt(at)); // a NAT has reassigned the port
            unsaved = true;
        }
        PublicKey listed = before == null ? keys.current() : before.listed;
        members.put(member, new Entry(listed, keys.all(), at, nowNanos));
    }

    /// Follows key changes, and removes members that are no longer peers or have stopped
    /// registering.
    void update(Map<NodeId, WireguardKeys> present, long nowNanos) {
        peers = present;
        for (Entry entry : inherited) {
            present.forEach(
                    (id, keys) -> {
                        if (entry.keys.getFirst().equals(keys.current())) {
                            members.putIfAbsent(id, entry);
                        }
                    });
            unsaved = true;
        }
        inherited.clear();
        unsaved |= members.keySet().retainAll(present.keySet());
        unsaved |= members.values().removeIf(each -> nowNanos - each.heardNanos > KEEP_NANOS);
        members.replaceAll(
                (id, entry) -> {
                    List<PublicKey> keys = Objects.requireNonNull(present.get(id)).all();
                    unsaved |= !keys.equals(entry.keys);
                    return new Entry(entry.listed, keys, entry.at, entry.heardNanos);
                });
    }

    /// Writes the file if it is outdated.
    void save() throws IOException {
        if (!unsaved) {
            return;
        }
        List<String> lines = new ArrayList<>(List.of("limit " + mbit));
        for (Entry entry : inherited.isEmpty() ? members.values() : inherited) {
            lines.add(entry.listed.toBase64() + " " + entry.at.withoutSource());
            if (!entry.keys.equals(List.of(entry.listed))) {
                lines.add(new RotatedKeys(entry.listed, entry.keys).line());
            }
        }
        ServiceFiles.replace(directory, FILE, String.join("\n", lines) + "\n");
        unsaved = false;
    }

    /// Writes the file again if someone has deleted it.
    void restore() throws IOException {
        if (!Files.exists(file)) {
            unsaved = true;
            save();
        }
    }

    /// Deletes the file, which stops the relay process.
    void clear() throws IOException {
        members.clear();
        inherited.clear();
        unsaved = false;
        Files.deleteIfExists(file);
    }
}
