// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The cryptokey routing table (whitepaper section 2): finds the peer of an inner address. A prefix
/// has one peer; the longest prefix that contains an address wins.
///
/// Two tries of immutable nodes, one per address family. A lookup reads one volatile root, takes no
/// lock and allocates nothing. Writers run one at a time and replace the path from the changed node
/// to the root. That path has at most one node per distinct prefix length, so a change among
/// thousands of prefixes copies a handful of nodes. Thread-safe.
///
/// @param <P> the peer; compared by `equals`
public final class AllowedIps<P> {
    private final Object lock = new Object();
    private final Map<P, TreeSet<IpPrefix>> prefixesOf = new HashMap<>(); // guarded by lock
    private volatile @Nullable TrieNode<P> v4;
    private volatile @Nullable TrieNode<P> v6;

    public AllowedIps() {}

    /// The peer of an IPv4 address; null if no prefix contains it.
    public @Nullable P lookup(int address) {
        return TrieNode.lookup(v4, (long) address << 32, 0);
    }

    /// The peer of an IPv6 address; null if no prefix contains it.
    public @Nullable P lookup(long high, long low) {
        return TrieNode.lookup(v6, high, low);
    }

    public @Nullable P lookup(IpAddress address) {
        return address.isV4() ? lookup((int) address.low()) : lookup(address.high(), address.low());
    }

    /// The peer that an IP packet goes to.
    ///
    /// @param length bytes of the packet that are present from `offset` on
    /// @return null if no prefix contains the destination, or if the bytes are not an IP header
    public @Nullable P byDestination(MemorySegment memory, long offset, int length) {
        return switch (IpHeader.version(memory, offset, length)) {
            case 4 -> lookup(IpHeader.destinationV4(memory, offset));
            case 6 ->
                    lookup(
                            IpHeader.destinationHigh(memory, offset),
                            IpHeader.destinationLow(memory, offset));
            default -> null;
        };
    }

    /// The peer that may send an IP packet with this source address; otherwise like
    /// [#byDestination].
    public @Nullable P bySource(MemorySegment memory, long offset, int length) {
        return switch (IpHeader.version(memory, offset, length)) {
            case 4 -> lookup(IpHeader.sourceV4(memory, offset));
            case 6 ->
                    lookup(IpHeader.sourceHigh(memory, offset), IpHeader.sourceLow(memory, offset));
            default -> null;
        };
    }

    /// Assigns `prefix` to `peer`.
    ///
    /// @return the peer that lost the prefix; null if none did
    public @Nullable P insert(IpPrefix prefix, P peer) {
        synchronized (lock) {
            P before = exact(prefix);
            if (peer.equals(before)) {
                return null;
            }
            if (before != null) {
                forget(before, prefix);
            }
            prefixesOf.computeIfAbsent(peer, _ -> new TreeSet<>()).add(prefix);
            long high = keyHigh(prefix);
            long low = prefix.address().low();
            if (prefix.address().isV4()) {
                v4 = TrieNode.insert(v4, high, 0, prefix.length(), peer);
            } else {
                v6 = TrieNode.insert(v6, high, low, prefix.length(), peer);
            }
            return before;
        }
    }

    /// Removes `prefix` from `peer`.
    ///
    /// @return false if `peer` does not have the prefix; nothing changes then
    public boolean remove(IpPrefix prefix, P peer) {
        synchronized (lock) {
            if (!peer.equals(exact(prefix))) {
                return false;
            }
            forget(peer, prefix);
            cut(prefix);
            return true;
        }
    }

    /// Removes all prefixes from `peer`.
    public void removeAll(P peer) {
        synchronized (lock) {
            TreeSet<IpPrefix> prefixes = prefixesOf.remove(peer);
            if (prefixes != null) {
                prefixes.forEach(this::cut);
            }
        }
    }

    /// The prefixes of `peer`, sorted, IPv4 first; a copy.
    public List<IpPrefix> prefixes(P peer) {
        synchronized (lock) {
            TreeSet<IpPrefix> prefixes = prefixesOf.get(peer);
            return prefixes == null ? List.of() : List.copyOf(prefixes);
        }
    }

    private @Nullable P exact(IpPrefix prefix) {
        return prefix.address().isV4()
                ? TrieNode.exact(v4, keyHigh(prefix), 0, prefix.length())
                : TrieNode.exact(v6, keyHigh(prefix), prefix.address().low(), prefix.length());
    }

    private void cut(IpPrefix prefix) {
        if (prefix.address().isV4()) {
            v4 = TrieNode.remove(v4, keyHigh(prefix), 0, prefix.length());
        } else {
            v6 = TrieNode.remove(v6, keyHigh(prefix), prefix.address().low(), prefix.length());
        }
    }

    private void forget(P peer, IpPrefix prefix) {
        TreeSet<IpPrefix> prefixes = prefixesOf.getOrDefault(peer, new TreeSet<>());
        prefixes.remove(prefix);
        if (prefixes.isEmpty()) {
            prefixesOf.remove(peer);
        }
    }

    /// IPv4 addresses are left-aligned in the trie, so that bit 0 is the first of both families.
    private static long keyHigh(IpPrefix prefix) {
        IpAddress address = prefix.address();
        return address.isV4() ? address.low() << 32 : address.high();
    }
}
