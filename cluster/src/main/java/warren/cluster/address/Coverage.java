// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import warren.net.IpPrefix;

/// Counts the addresses in prefixes that may overlap, such as a block and a single address in it.
public final class Coverage {
    private Coverage() {}

    /// The prefixes that lie in no other of the given ones, in order and without duplicates.
    public static List<IpPrefix> outermost(Collection<IpPrefix> prefixes) {
        List<IpPrefix> outermost = new ArrayList<>();
        for (IpPrefix prefix : prefixes.stream().sorted().toList()) {
            if (outermost.isEmpty() || !outermost.getLast().contains(prefix)) {
                outermost.add(prefix);
            }
        }
        return outermost;
    }

    /// Counts each address once.
    static long size(Collection<IpPrefix> prefixes) {
        return outermost(prefixes).stream().mapToLong(IpPrefix::size).sum();
    }
}
