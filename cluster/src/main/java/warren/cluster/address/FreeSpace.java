// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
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

    private FreeSpace(ContainerNetwork network, List<IpPrefix> taken) {
        this.network = network;
        this.taken = taken;
    }

    static FreeSpace of(ContainerNetwork network, OwnClaims own, PeerClaims others) {
        List<IpPrefix> taken = new ArrayList<>(others.taken());
        own.all().forEach(claim -> taken.add(claim.prefix()));
        IpPrefix setAside = network.setAside();
        if (setAside != null) {
            taken.add(setAside);
        }
        return new FreeSpace(network, taken);
    }

    /// The number of free addresses that a container could have.
    long usableAddresses() {
        return size(gaps(withEnds(taken)));
    }

    /// All free blocks with this prefix length, or else of the next smaller size that is available,
    /// down to single addresses; empty if the network is full. For isolated networks, which are
    /// small enough to list their blocks.
    List<IpPrefix> largestBlocks(int largest) {
        for (List<IpPrefix> occupied : List.of(withFirstBlock(), taken)) {
            List<Gap> gaps = gaps(occupied);
            for (int length = largest; length <= 32; length++) {
                List<IpPrefix> blocks =
                        blocks(length, length < 32 ? gaps : gaps(withEnds(occupied)));
                if (!blocks.isEmpty()) {
                    return blocks;
                }
            }
        }
        return List.of();
    }

    private static List<IpPrefix> blocks(int length, List<Gap> gaps) {
        long size = 1L << (32 - length);
        List<IpPrefix> blocks = new ArrayList<>();
        for (Gap gap : gaps) {
            for (long i = 0; i < gap.blocks(size); i++) {
                long first = (gap.firstBlock(size) + i) * size;
                blocks.add(new IpPrefix(IpAddress.v4((int) first), length));
            }
        }
        return blocks;
    }

    private List<IpPrefix> withFirstBlock() {
        List<IpPrefix> all = new ArrayList<>(taken);
        all.add(new IpPrefix(network.prefix().address(), network.blockLength()));
        return all;
    }

    /// Adds the first and the last address of the network, which no container can have.
    private List<IpPrefix> withEnds(List<IpPrefix> occupied) {
        List<IpPrefix> all = new ArrayList<>(occupied);
        all.add(IpPrefix.of(network.prefix().address()));
        all.add(IpPrefix.of(network.prefix().last()));
        return all;
    }

    private static long size(List<Gap> gaps) {
        return gaps.stream().mapToLong(gap -> gap.last() - gap.first() + 1).sum();
    }

    /// A random free block with the prefix length [#targetLength], or else of the next smaller size
    /// that is available; null if not even a block of the smallest size is free. For the common
    /// network.
    @Nullable IpPrefix choose(RandomGenerator random) {
        int largest = targetLength();
        IpPrefix chosen = choose(largest, gaps(withFirstBlock()), random);
        return chosen != null ? chosen : choose(largest, gaps(taken), random);
    }

    /// The prefix length of the next block. The block size halves whenever the free space halves.
    /// For example, blocks are `/26` until half of the network is claimed, and `/27` for the next
    /// quarter, so that quarter serves as many nodes as the first half.
    private int targetLength() {
        long free = size(gaps(taken));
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
        List<IpPrefix> sorted =
                occupied.stream().filter(network.prefix()::overlaps).sorted().toList();
        List<Gap> gaps = new ArrayList<>();
        long at = network.prefix().address().low();
        long end = network.prefix().last().low();
        for (IpPrefix prefix : sorted) {
            long first = prefix.address().low();
            if (first > at) {
                gaps.add(new Gap(at, first - 1));
            }
            at = Math.max(at, first + prefix.size());
        }
        if (at <= end) {
            gaps.add(new Gap(at, end));
        }
        return gaps;
    }
}
