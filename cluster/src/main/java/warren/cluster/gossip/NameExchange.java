// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.GossipDatagram.PageId;
import warren.cluster.gossip.GossipUpdate.PageNumber;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.ClusterNames;
import warren.cluster.node.Identity;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireWriter;

/// Replicates container names. A new page is pushed at once along a broadcast tree. Rumours repair
/// what the push missed: a rumour announces a page's version in about twenty bytes, and a node that
/// lacks that version requests the page. Each comparison of [AntiEntropy] includes the names.
/// Confined to the gossip loop.
///
/// ```
/// A -> B  SYNC_ROOT      includes the root hash of A's name pages
/// A <- B  NAME_BUCKETS   B's root differs: its 256 bucket hashes
/// A -> B  NAME_OFFERS    A's page versions in the buckets that differ
/// A <- B  GOSSIP         pages that A lacks or has in an older version
/// A <- B  NAME_WANT      the ids of those that B lacks or has in an older version
/// A -> B  GOSSIP         the requested pages
/// ```
final class NameExchange {
    private final MemberEntry self;
    private final Roster roster;
    private final SyncTree tree;
    private final GossipContext context;
    private final RecordJudge verifier;
    private final AntiEntropy antiEntropy;
    private final MemberTable.Watcher watcher;
    private final OwnNames own;
    private final NameCatchUp catchUp;

    /// When we asked for a page that a rumour offered.
    private final Map<PageId, Long> pending = BoundedMap.byAge(GossipLayout.MAX_PENDING_PAGES);

    private final DecodedNames decoded = new DecodedNames();

    /// The nodes for one of whose pages there was no room, until there is room again.
    private final Set<NodeId> partial = new HashSet<>();

    /// An upper bound on the number of stored pages that have names. A node empties its pages, but
    /// never removes them.
    private int pages;

    NameExchange(
            GossipContext context,
            Identity identity,
            RecordJudge verifier,
            AntiEntropy antiEntropy,
            MemberTable.Watcher watcher) {
        this.context = context;
        this.self = context.self();
        this.roster = context.roster();
        this.tree = context.tree();
        this.verifier = verifier;
        this.antiEntropy = antiEntropy;
        this.watcher = watcher;
        this.own = new OwnNames(context.cluster(), identity, self);
        this.catchUp = new NameCatchUp(context, antiEntropy);
    }

    /// See [Gossip#publishNames].
    int publish(Collection<NamedAddress> names, long nowNanos) {
        int left = own.arrange(names);
        signSoon(nowNanos);
        return left;
    }

    /// The names of all other nodes that have some.
    ClusterNames all() {
        partial.removeIf(it -> pages < GossipLayout.MAX_PAGES || roster.get(it) == null);
        return decoded.read(roster.all(), partial);
    }

    /// The pages of all nodes, this one included.
    List<NamePage> pages() {
        List<NamePage> all = new ArrayList<>(self.names);
        roster.all().forEach(entry -> all.addAll(entry.names));
        return all;
    }

    /// See [Gossip#restoreNames].
    void restore(List<NamePage> saved) {
        for (NamePage page : saved) {
            // A forgotten node may return, so a successor must still know its claims to names.
            MemberEntry entry = page.node().equals(self.id) ? self : roster.get(page.node());
            if (entry == self) {
                own.restore(page);
            } else if (entry != null && makeRoomFor(entry, page)) {
                store(entry, page);
            }
        }
    }

    void restored(long nowNanos) {
        catchUp.start(nowNanos);
    }

    boolean isCurrent() {
        return catchUp.isDone();
    }

    boolean isConfirmed() {
        return catchUp.isConfirmed();
    }

    void heard(MemberEntry from, long nowNanos) {
        catchUp.heard(from, nowNanos);
    }

    void onRoot(MemberEntry from, long root, long nowNanos) {
        if (root != tree.nameRoot()) {
            WireWriter body = GossipDatagram.digest(tree.nameBuckets());
            context.sender().sendSync(from, GossipLayout.NAME_BUCKETS, body, nowNanos);
        }
    }

    /// @param believed whether equal buckets prove that this node is up to date
    void onBuckets(MemberEntry from, int[] theirs, boolean believed, long nowNanos) {
        List<Integer> differing = SyncTree.differing(tree.nameBuckets(), theirs, context.random());
        if (believed || catchUp.believesWorkers()) {
            catchUp.compared(differing);
        }
        List<byte[]> offers = new ArrayList<>();
        for (int number : differing) {
            tree.members(number).forEach(entry -> offers.add(GossipUpdate.offer(entry)));
        }
        if (!offers.isEmpty()) {
            context.sender().sendUpdates(from, GossipLayout.NAME_OFFERS, offers, nowNanos);
            antiEntropy.resyncSoon(nowNanos);
        }
    }

    /// Compares the peer's page versions with ours. Sends the pages that are newer here, and
    /// requests the pages that are newer there.
    void onOffers(MemberEntry from, List<GossipUpdate> offers, long nowNanos) {
        List<PageId> wanted = new ArrayList<>();
        List<byte[]> lacking = new ArrayList<>();
        for (GossipUpdate update : offers) {
            if (update instanceof GossipUpdate.Offer offer) {
                compare(offer, wanted, lacking);
            }
        }
        context.sender().sendUpdates(from, lacking, nowNanos);
        want(from, wanted, nowNanos);
    }

    private void compare(GossipUpdate.Offer offer, List<PageId> wanted, List<byte[]> lacking) {
        MemberEntry entry = tree.get(offer.about());
        if (entry == null) {
            return;
        }
        wanted.addAll(newer(entry, offer));
        for (NamePage page : entry.names) {
            if (!has(offer, page)) {
                lacking.add(GossipUpdate.page(page));
            }
        }
    }

    private static boolean has(GossipUpdate.Offer offer, NamePage page) {
        for (PageNumber theirs : offer.pages()) {
            if (theirs.page() == page.number()) {
                return theirs.sequence() >= page.sequence();
            }
        }
        return false;
    }

    void onWant(MemberEntry from, List<PageId> ids, long nowNanos) {
        List<byte[]> found = new ArrayList<>();
        for (PageId id : ids) {
            MemberEntry entry = tree.get(id.node());
            NamePage page = entry == null ? null : page(entry, id.page());
            if (page != null) {
                found.add(GossipUpdate.page(page));
            }
        }
        context.sender().sendUpdates(from, found, nowNanos);
    }

    /// Requests the offered pages that are newer than ours. Several peers may offer the same page,
    /// but only one peer is asked at a time.
    void onOffer(MemberEntry from, GossipUpdate.Offer offer, long nowNanos) {
        MemberEntry entry = tree.get(offer.about());
        if (entry == null) {
            return;
        }
        List<PageId> wanted = new ArrayList<>();
        for (PageId page : newer(entry, offer)) {
            Long requestedNanos = pending.get(page);
            if (requestedNanos == null || nowNanos - requestedNanos >= GossipLayout.PAGE_TIMEOUT) {
                pending.put(page, nowNanos);
                wanted.add(page);
            }
        }
        want(from, wanted, nowNanos);
    }

    void onPage(MemberEntry from, byte[] bytes, boolean pushed, long nowNanos) {
        NamePage page = verifier.parsePage(bytes);
        MemberEntry entry = page == null ? null : tree.get(page.node());
        if (page == null
                || entry == null
                || !isNewer(entry, page.number(), page.sequence())
                || !from.link().spendVerification(nowNanos)
                || !verifier.isGenuine(page, entry.record.identity())) {
            return;
        }
        if (entry == self) { // signed before a restart
            own.supersede(page);
            signSoon(nowNanos);
        } else if (makeRoomFor(entry, page)) {
            store(entry, page);
            if (pending.remove(new PageId(page.node(), page.number())) != null || pushed) {
                spread(entry, List.of(page), nowNanos);
            }
        }
    }

    private static List<PageId> newer(MemberEntry entry, GossipUpdate.Offer offer) {
        return offer.pages().stream()
                .filter(theirs -> isNewer(entry, theirs.page(), theirs.sequence()))
                .map(theirs -> new PageId(entry.id, theirs.page()))
                .toList();
    }

    private static boolean isNewer(MemberEntry entry, int number, long sequence) {
        NamePage held = page(entry, number);
        return held == null || sequence > held.sequence();
    }

    private static @Nullable NamePage page(MemberEntry entry, int number) {
        for (NamePage page : entry.names) {
            if (page.number() == number) {
                return page;
            }
        }
        return null;
    }

    private void want(MemberEntry from, List<PageId> wanted, long nowNanos) {
        List<byte[]> ids = wanted.stream().map(PageId::toBytes).toList();
        context.sender().sendUpdates(from, GossipLayout.NAME_WANT, ids, nowNanos);
    }

    private void store(MemberEntry entry, NamePage page) {
        List<NamePage> next = new ArrayList<>(entry.names);
        next.removeIf(held -> held.number() == page.number());
        next.add(page);
        pages += usedPages(next) - usedPages(entry.names);
        entry.names = List.copyOf(next);
        tree.changed(entry.id);
        context.outbox().on(new GossipEvent.NamesChanged(entry.id));
    }

    private static int usedPages(List<NamePage> all) {
        return (int) all.stream().filter(it -> it.size() > 0).count();
    }

    private boolean makeRoomFor(MemberEntry entry, NamePage page) {
        NamePage held = page(entry, page.number());
        if (page.size() == 0 || (held != null && held.size() > 0)) {
            return true;
        }
        boolean hasRoom = makeRoom();
        if (!hasRoom && partial.add(entry.id)) {
            context.outbox().on(new GossipEvent.NamesChanged(entry.id));
        }
        return hasRoom;
    }

    /// If there are too many pages, drops those of nodes that do not answer: a hostile member may
    /// have forged those nodes.
    private boolean makeRoom() {
        if (pages < GossipLayout.MAX_PAGES) {
            return true;
        }
        pages = 0;
        for (MemberEntry entry : roster.all()) {
            if (!entry.isPresent() && !entry.names.isEmpty()) {
                entry.names = List.of();
                tree.changed(entry.id);
            }
            pages += usedPages(entry.names);
        }
        return pages < GossipLayout.MAX_PAGES;
    }

    private void signSoon(long nowNanos) {
        if (own.schedule()) {
            context.timers().at(own.dueNanos(signingInterval(), nowNanos), (now, _) -> sign(now));
        }
    }

    private void sign(long nowNanos) {
        List<NamePage> signed = own.sign(signingInterval(), nowNanos);
        if (!signed.isEmpty()) {
            tree.changed(self.id);
            context.outbox().on(new GossipEvent.NamesChanged(self.id));
            spread(self, signed, nowNanos);
        }
    }

    private long signingInterval() {
        return Math.clamp(
                roster.present() * GossipLayout.NAMES_INTERVAL_PER_NODE,
                GossipLayout.NAMES_INTERVAL_MIN,
                GossipLayout.NAMES_INTERVAL_MAX);
    }

    private void push(MemberEntry to, MemberEntry owner, List<NamePage> changed, long nowNanos) {
        List<byte[]> updates = new ArrayList<>();
        if (owner.recordSent != Rumours.IDLE) { // a new record may claim the names' addresses
            updates.add(GossipUpdate.node(owner));
        }
        changed.forEach(page -> updates.add(GossipUpdate.page(page)));
        context.sender().push(to, GossipLayout.NAME_PUSH, updates, nowNanos);
    }

    private void spread(MemberEntry entry, List<NamePage> changed, long nowNanos) {
        for (MemberEntry child : roster.children(entry.id)) {
            if (!child.isNew) { // InitialSync decides which side starts the handshake
                push(child, entry, changed, nowNanos);
            }
        }
        context.rumours().spreadNames(entry);
        watcher.rumourQueued();
    }
}
