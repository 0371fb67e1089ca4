// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.WebSocketUrl;

/// Where to connect to each entry point. A URL given to `join --via` may be in no record, so it is
/// saved. Thread-safe.
final class EntryUrls {
    private static final Logger LOG = System.getLogger(EntryUrls.class.getName());

    private final StateDirectory state;

    /// A URL without a fingerprint follows the one in the record.
    private final Map<NodeId, WebSocketUrl> joinedAt = new TreeMap<>();

    EntryUrls(StateDirectory state) throws IOException {
        this.state = state;
        byte[] file = Objects.requireNonNullElse(state.read(NodeFiles.ENTRY_POINTS), new byte[0]);
        for (String line : new String(file, US_ASCII).lines().toList()) {
            try {
                int space = Math.max(line.indexOf(' '), 0);
                joinedAt.put(
                        NodeId.parse(line.substring(0, space)),
                        WebSocketUrl.parse(line.substring(space + 1)));
            } catch (IllegalArgumentException _) {
                LOG.log(
                        Level.WARNING,
                        "ignoring a damaged line of {0}",
                        state.path(NodeFiles.ENTRY_POINTS));
            }
        }
    }

    /// The URLs to try in turn; empty if the member is no entry point.
    synchronized List<WebSocketUrl> of(NodeRecord member) {
        WebSocketUrl advertised = member.entryPoint();
        WebSocketUrl saved = joinedAt.get(member.id());
        if (advertised == null || saved == null) {
            return Stream.ofNullable(advertised).toList();
        }
        WebSocketUrl first =
                saved.fingerprint() == null
                        ? saved.withFingerprint(advertised.fingerprint())
                        : saved;
        return Stream.of(first, advertised).distinct().toList();
    }

    /// A failure to save is only logged, because the join has succeeded and `status` reports it.
    synchronized void joinedAt(NodeRecord member, WebSocketUrl url) {
        WebSocketUrl advertised = member.entryPoint();
        if (advertised == null || of(member).contains(url)) {
            return;
        }
        boolean sameCertificate = Objects.equals(url.fingerprint(), advertised.fingerprint());
        joinedAt.put(member.id(), sameCertificate ? url.withFingerprint(null) : url);

        try {
            state.write(NodeFiles.ENTRY_POINTS, StateFile.encodeLines(joinedAt, NodeId::toString));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "{0}", e.getMessage());
        }
    }
}
