// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import org.jspecify.annotations.Nullable;

/// Decides which records to store: the newest verified one of each node. Verifies a signature only
/// if the record would be stored; a record that is older or already held costs nothing. Not final,
/// so that simulated nodes can share parsed and verified records.
public class RecordJudge {
    /// The most records stored. Somewhat more than the largest cluster that Warren is tested with:
    /// 8 MiB of records.
    public static final int MAX_RECORDS = 8192;

    private final ClusterId cluster;

    public RecordJudge(ClusterId cluster) {
        this.cluster = cluster;
    }

    /// The most nodes to keep.
    public int most() {
        return MAX_RECORDS;
    }

    public ParsedRecord parse(byte[] bytes) {
        return NodeRecord.parse(bytes);
    }

    /// Verifies the record's signature, which takes half a millisecond.
    public boolean isGenuine(NodeRecord record) {
        return record.isSignedFor(cluster);
    }

    /// Null if the bytes are not a page.
    public @Nullable NamePage parsePage(byte[] bytes) {
        return NamePage.parse(bytes);
    }

    /// Verifies the page's signature, which takes half a millisecond.
    public boolean isGenuine(NamePage page, IdentityKey author) {
        return page.isSignedBy(author, cluster);
    }
}
