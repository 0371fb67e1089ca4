// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.ParsedRecord;
import warren.cluster.node.RecordJudge;

/// Parses and verifies each record and name page once for all nodes of a simulation. Not
/// thread-safe.
public final class SharedVerifier extends RecordJudge {
    private final Predicate<NodeId> trusted;
    private final Map<ByteBuffer, ParsedRecord> parsed = new HashMap<>();
    private final Map<NodeRecord, Boolean> verified = new HashMap<>();
    private final Map<ByteBuffer, NamePage> pages = new HashMap<>();
    private final Map<NamePage, Boolean> verifiedPages = new HashMap<>();

    /// @param trusted the nodes whose signatures are accepted without verification
    public SharedVerifier(ClusterId cluster, Predicate<NodeId> trusted) {
        super(cluster);
        this.trusted = trusted;
    }

    @Override
    public ParsedRecord parse(byte[] bytes) {
        return parsed.computeIfAbsent(ByteBuffer.wrap(bytes), _ -> NodeRecord.parse(bytes));
    }

    @Override
    public boolean isGenuine(NodeRecord record) {
        return trusted.test(record.id()) || verified.computeIfAbsent(record, super::isGenuine);
    }

    @Override
    public @Nullable NamePage parsePage(byte[] bytes) {
        return pages.computeIfAbsent(ByteBuffer.wrap(bytes), _ -> NamePage.parse(bytes));
    }

    @Override
    public boolean isGenuine(NamePage page, IdentityKey author) {
        return trusted.test(author.id())
                || verifiedPages.computeIfAbsent(page, it -> super.isGenuine(it, author));
    }
}
