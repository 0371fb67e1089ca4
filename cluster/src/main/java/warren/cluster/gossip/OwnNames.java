// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// The pages of this node's own names. A name stays on its page, so that a change touches few
/// pages. Confined to the gossip loop.
final class OwnNames {
    /// Page sequence numbers start at the record's sequence number shifted left by this many bits.
    /// That leaves room for a million page versions per record: one a second for twelve days.
    private static final int PAGE_SEQUENCE_BITS = 20;

    private final ClusterId cluster;
    private final Identity identity;
    private final MemberEntry self;

    /// The desired content of each page.
    private final List<List<NamedAddress>> pages = new ArrayList<>();

    /// Pages that must be signed again, because other nodes hold a version at least as new.
    private final BitSet superseded = new BitSet();

    /// The sequence number of the last page signed. It begins above the numbers of all earlier
    /// runs, because each run starts with a new record.
    private long sequence;

    /// Whether [#arrange] was called: until then others keep the pages of the previous run.
    private boolean arranged;

    private boolean scheduled;
    private boolean signed;

    /// When the token bucket for signing is full again; valid once `signed`.
    private long refilledNanos;

    OwnNames(ClusterId cluster, Identity identity, MemberEntry self) {
        this.cluster = cluster;
        this.identity = identity;
        this.self = self;
    }

    /// Puts the names on pages. If they do not all fit, keeps those that come first.
    ///
    /// @return the number of names that did not fit
    int arrange(Collection<NamedAddress> wanted) {
        arranged = true;
        Set<NamedAddress> unplaced = new LinkedHashSet<>(wanted);
        Deque<NamedAddress> queue = new ArrayDeque<>(unplaced);
        Map<IpAddress, List<NamedAddress>> vacated = new HashMap<>();
        for (List<NamedAddress> page : pages) {
            page.stream()
                    .filter(it -> !unplaced.contains(it))
                    .forEach(it -> vacated.put(it.address(), page));
            page.removeIf(name -> !unplaced.remove(name));
        }
        // Pages travel separately. A name that replaces another name of its address, such as a
        // marker of the container's state, takes the same page, so that peers always have one of
        // the two.
        unplaced.removeIf(
                name -> {
                    List<NamedAddress> page = vacated.get(name.address());
                    return page != null && addIfFits(page, name);
                });
        while (!queue.isEmpty()) {
            NamedAddress name = queue.removeFirst();
            if (unplaced.contains(name)) {
                while (!place(name)) {
                    if (!evictLast(queue, unplaced)) {
                        return 1 + queue.size();
                    }
                }
            }
        }
        return 0;
    }

    /// Takes the last placed name of `candidates` off its page; false if none is placed.
    private boolean evictLast(Deque<NamedAddress> candidates, Set<NamedAddress> unplaced) {
        for (NamedAddress name : candidates.reversed()) {
            if (unplaced.add(name)) {
                pages.forEach(page -> page.remove(name));
                return true;
            }
        }
        return false;
    }

    /// Keeps names on the page they had before a restart. Pages travel separately, so peers would
    /// briefly miss a name that moved.
    void restore(NamePage page) {
        supersede(page);
        pages.set(page.number(), new ArrayList<>(page.names()));
    }

    private static boolean addIfFits(List<NamedAddress> page, NamedAddress name) {
        page.add(name);
        if (NamePage.fit(page)) {
            return true;
        }
        page.removeLast();
        return false;
    }

    private boolean place(NamedAddress name) {
        for (List<NamedAddress> page : pages) {
            if (addIfFits(page, name)) {
                return true;
            }
        }
        if (pages.size() == NamePage.MAX_PAGES) {
            return false;
        }
        pages.add(new ArrayList<>(List.of(name)));
        return true;
    }

    /// Notes that other nodes may hold this page of ours from an earlier run of the agent. The page
    /// will be signed again with a higher sequence number.
    void supersede(NamePage page) {
        sequence = Math.max(sequence, page.sequence());
        while (pages.size() <= page.number()) {
            pages.add(new ArrayList<>());
        }
        superseded.set(page.number());
    }

    /// Whether the caller must schedule [#sign] for [#dueNanos]; false if it is already scheduled.
    boolean schedule() {
        boolean first = !scheduled;
        scheduled = true;
        return first;
    }

    long dueNanos(long interval, long nowNanos) {
        long earliest = refilledNanos - (GossipLayout.NAMES_BURST - 1) * interval;
        return signed && earliest - nowNanos > 0 ? earliest : nowNanos;
    }

    /// Signs the pages that have changed.
    ///
    /// @return the new pages
    List<NamePage> sign(long interval, long nowNanos) {
        scheduled = false;
        if (!arranged) {
            return List.of();
        }
        List<NamePage> next = new ArrayList<>(self.names);
        List<NamePage> changed = new ArrayList<>();
        for (int i = 0; i < pages.size(); i++) {
            List<NamedAddress> names = pages.get(i);
            boolean isNew = i == next.size();
            if (isNew || superseded.get(i) || !next.get(i).names().equals(names)) {
                sequence = Math.max(sequence, self.record.sequence() << PAGE_SEQUENCE_BITS) + 1;
                NamePage page = NamePage.sign(i, sequence, names, identity, cluster);
                if (isNew) {
                    next.add(page);
                } else {
                    next.set(i, page);
                }
                changed.add(page);
            }
        }
        superseded.clear();
        if (!changed.isEmpty()) {
            self.names = List.copyOf(next);
            refilledNanos =
                    (signed && refilledNanos - nowNanos > 0 ? refilledNanos : nowNanos) + interval;
            signed = true;
        }
        return changed;
    }
}
