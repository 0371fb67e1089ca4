// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The part of a network that no node has claimed. Immutable.
///
/// The first block of the network stays free until nothing else is left: people choose addresses
/// from it by hand (`10.100.0.2`).
public final class FreeSpace {
    /// First and last address of a gap, as unsigned numbers.
    private record Gap(long first, long last) {
        /// How many aligned blocks of `size` addresses fit.
        long blocks(long size) {
            return Math.max(0, (last + 1) / size - firstBlock(size));
        }

        long firstBlock(long size) {
            return (first + size - 1) / size;
        }
    }

    private final ContainerNetwork network;
    private final List<IpPrefix> taken;

    /// @param taken the claimed prefixes, in this network or any other
    FreeSpace(ContainerNetwork network, Collection<IpPrefix> taken) {
        this.network = network;
        List<IpPrefix> all = new ArrayList<>(taken);
        IpPrefix setAside = network.setAside();
        if (setAside != null) {
            all.add(setAside);
        }
        this.taken = List.copyOf(all);
    }

    /// A random free block with the prefix length [#targetLength], or else of the next smaller size
    /// that is available; null if not even a block of the smallest size is free.
    @Nullable IpPrefix choose(RandomGenerator random) {
        int largest = targetLength();
        List<IpPrefix> reserved = new ArrayList<>(taken);
        reserved.add(new IpPrefix(network.prefix().address(), network.blockLength()));
        IpPrefix chosen = choose(largest, gaps(reserved), random);
        return chosen != null ? chosen : choose(largest, gaps(taken), random);
    }

    /// The prefix length of the next block. The block size halves whenever the free space halves.
    /// For example, blocks are `/26` until half of the network is claimed, and `/27` for the next
    /// quarter, so that quarter serves as many nodes as the first half.
    private int targetLength() {
        long free = 0;
        for (Gap gap : gaps(taken)) {
            free += gap.last() - gap.first() + 1;
        }
        int halvings =
                free == 0 ? 0 : Long.SIZE - 1 - Long.numberOfLeadingZeros(network.size() / free);
        return Math.min(OverlayNetwork.MIN_BLOCK_LENGTH, network.blockLength() + halvings);
    }

    private static @Nullable IpPrefix choose(int largest, List<Gap> gaps, RandomGenerator random) {
        for (int length = largest; length <= OverlayNetwork.MIN_BLOCK_LENGTH; length++) {
            long size = 1L << (32 - length);
            long count = 0;
            for (Gap gap : gaps) {
                count += gap.blocks(size);
            }
            if (count > 0) {
                return nth(random.nextLong(count), size, length, gaps);
            }
        }
        return null;
    }

    private static IpPrefix nth(long n, long size, int length, List<Gap> gaps) {
        long left = n;
        for (Gap gap : gaps) {
            if (left < gap.blocks(size)) {
                long first = (gap.firstBlock(size) + left) * size;
                return new IpPrefix(IpAddress.v4((int) first), length);
            }
            left -= gap.blocks(size);
        }
        throw new IllegalStateException("fewer blocks than were counted");
    }

    private List<Gap> gaps(List<IpPrefix> occupied) {
        List<IpPrefix> sorted = new ArrayList<>(occupied);
        sorted.sort(null);
        List<Gap> gaps = new ArrayList<>();
        long at = network.prefix().address().low();
        long end = network.prefix().last().low();
        for (IpPrefix prefix : sorted) {
            if (!network.prefix().overlaps(prefix)) {
                continue;
            }
            long first = prefix.address().low();
            if (first > at) {
                gaps.add(new Gap(at, first - 1));
            }
            at = Math.max(at, first + (1L << (32 - prefix.length())));
        }
        if (at <= end) {
            gaps.add(new Gap(at, end));
        }
        return gaps;
    }
}
