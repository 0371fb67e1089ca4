// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.BitSet;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// An optional protocol feature that a node advertises in its record. Bit numbers are part of the
/// protocol: append only. Every supported release has bits 0 to 5, but 0.3.0 still looks for them.
public enum Capability {
    /// Accepts pushed name pages and forwards them.
    NAME_PUSH(0),
    /// Replicates the table of named networks.
    NETWORKS(1),

    /// Follows its peers' key rotations: answers key notices, and relays them.
    KEY_ROTATION(2),
    /// Enforces access rules, and issues grants for the access rules of other nodes.
    ACCESS_RULES(3),

    /// Expires ephemeral nodes, and takes its share of the probes that dead members get.
    EXPIRY(4),

    /// Answers `warren why` by trying the connection, and accepts a port in that request.
    CONNECTION_TESTS(5),
    /// Claims the names of its containers that keep data, and withholds them if another node holds
    /// them.
    NAME_CLAIMS(6),

    /// Enforces the access rules of networks, and marks its devices among its names.
    NETWORK_RULES(7),

    /// Enforces the limits of workers.
    WORKERS(8),
    /// Lists its recent traffic for `warren connections`.
    TRAFFIC(9);

    private final int bit;
    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    Capability(int bit) {
        this.bit = bit;
    }

    /// The name in the API and in command output.
    public String label() {
        return label;
    }

    /// Bit `n` is bit `n % 8` of byte `n / 8`.
    static byte[] encode(Set<Capability> capabilities) {
        BitSet bits = new BitSet();
        capabilities.forEach(each -> bits.set(each.bit));
        return bits.toByteArray();
    }

    /// Accepts any length and ignores unknown bits.
    static Set<Capability> decode(byte[] bytes) {
        BitSet bits = BitSet.valueOf(bytes);
        Set<Capability> known = EnumSet.allOf(Capability.class);
        known.removeIf(each -> !bits.get(each.bit));
        return known;
    }
}
