// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Deadlines;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.cluster.node.WireguardKeys;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;

/// This node's own record, and on disk what gossip knows. The record is saved before others hear of
/// it, so that no sequence number is used twice. Confined to the gossip loop.
final class RecordStore {
    /// How long changes of other nodes' records may stay unsaved. Losing them costs one
    /// anti-entropy round.
    private static final long SAVE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SavedNode node;
    private final NodeFiles files;
    private final Gossip gossip;
    private final PendingPeers pending;
    private final AbsencesFile absences;
    private NodeRecord own;

    /// The content of `own` before it was trimmed to fit.
    private volatile NodeContent wanted;

    private @Nullable WebSocketUrl wantedEntryPoint;
    private volatile List<String> omissions;
    private boolean left;
    private boolean recordsUnsaved;
    private boolean secretsUnsaved;
    private long saveAtNanos;

    RecordStore(
            SavedNode node,
            NodeFiles files,
            Gossip gossip,
            PendingPeers pending,
            AbsencesFile absences) {
        this.absences = absences;
        this.pending = pending;
        this.node = node;
        this.files = files;
        this.gossip = gossip;
        this.own = node.own();
        this.wanted = own.content();
        this.wantedEntryPoint = own.entryPoint();
        this.omissions = RecordBudget.omissions(wanted, own);
    }

    NodeRecord own() {
        return own;
    }

    /// May be called from any thread.
    NodeContent wanted() {
        return wanted;
    }

    /// What the record has no room for. May be called from any thread.
    List<String> omissions() {
        return omissions;
    }

    /// Signs and saves a newer record if `change` changes the content, or if others know one with
    /// the number `known`.
    ///
    /// @return whether there is a newer record
    boolean renew(UnaryOperator<NodeContent> change, long known) throws IOException {
        return renew(change, own.wireguardKeys().next(), known);
    }

    /// Takes effect with the next [#renew].
    void setEntryPoint(@Nullable WebSocketUrl url) {
        wantedEntryPoint = url;
    }

    boolean renew(WireguardKeys keys) throws IOException {
        return renew(content -> content.withWireguardKey(keys.current()), keys.next(), 0);
    }

    private boolean renew(
            UnaryOperator<NodeContent> change, @Nullable PublicKey nextKey, long known)
            throws IOException {
        if (left) {
            return false;
        }
        NodeContent changed = change.apply(wanted.withSequence(own.sequence()));
        if (own.isWorker()) { // other nodes would refuse the whole record
            changed = changed.withTrusted(List.of());
        }
        NodeContent content = RecordBudget.trim(changed);
        WebSocketUrl url = RecordBudget.entryPoint(content, wantedEntryPoint);
        boolean newer =
                !content.equals(own.content())
                        || known >= own.sequence()
                        || !Objects.equals(url, own.entryPoint())
                        || !Objects.equals(nextKey, own.wireguardKeys().next());
        if (newer) {
            NodeContent numbered = content.withSequence(Math.max(own.sequence(), known) + 1);
            NodeRecord next =
                    NodeRecord.signWithOptionalFields(
                            numbered,
                            nextKey,
                            url,
                            node.settings().forgetAfter(),
                            node.identity(),
                            node.cluster().id());
            saveRecords(next);
            own = next;
        }
        wanted = changed;
        List<String> omitted = new ArrayList<>(RecordBudget.omissions(changed, own));
        if (url == null && wantedEntryPoint != null) {
            omitted.add("WebSocket URL");
        }
        if (node.settings().forgetAfter() != null && !own.isEphemeral()) {
            omitted.add("timeout as an ephemeral node");
        }
        omissions = omitted;
        return newer;
    }

    /// Signs no further record: one newer than the leave would make this node a member again.
    void leave() {
        left = true;
    }

    boolean hasLeft() {
        return left;
    }

    void recordsChanged(long nowNanos) {
        if (!recordsUnsaved) {
            recordsUnsaved = true;
            saveAtNanos = nowNanos + SAVE_AFTER_NANOS;
        }
    }

    void secretsChanged() {
        secretsUnsaved = true;
    }

    boolean hasUnsavedRecords() {
        return recordsUnsaved;
    }

    boolean hasUnsavedSecrets() {
        return secretsUnsaved;
    }

    /// Whether it is time to save. If that fails, it is time again five seconds later.
    boolean isDue(long nowNanos) {
        boolean due = (recordsUnsaved || secretsUnsaved) && saveAtNanos - nowNanos <= 0;
        if (due) {
            saveAtNanos = nowNanos + SAVE_AFTER_NANOS;
        }
        return due;
    }

    /// When it is time to save, or `otherwise` if that is earlier or nothing is to be saved.
    long dueNanos(long otherwise) {
        return recordsUnsaved || secretsUnsaved
                ? Deadlines.earlier(saveAtNanos, otherwise)
                : otherwise;
    }

    void saveRecords() throws IOException {
        saveRecords(own);
    }

    private void saveRecords(NodeRecord record) throws IOException {
        List<KnownNode> others =
                gossip.known().stream()
                        .filter(it -> !it.record().id().equals(record.id()))
                        .toList();
        absences.saveIfChanged(); // first, or a crash could pair a new death with an old duration
        files.saveRecords(node.cluster(), record, others);
        pending.removeMet();
        recordsUnsaved = false;
    }

    void saveSecrets() throws IOException {
        pending.saveVouching();
        files.saveSecrets(node.cluster().id(), gossip.epochs(), gossip.evictions());
        secretsUnsaved = false;
    }
}
