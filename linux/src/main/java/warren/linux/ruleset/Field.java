// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

/// A property of a packet that a rule can test. Its value is an unsigned big-endian number.
public enum Field {
    /// `NFPROTO_IPV4` or `NFPROTO_IPV6`.
    FAMILY(1),
    ETHERTYPE(2),
    /// The link's name, padded with zero bytes.
    INPUT_LINK(16),
    OUTPUT_LINK(16),
    IPV4_SOURCE(4),
    IPV4_DESTINATION(4),
    IPV6_SOURCE(16),
    IPV6_DESTINATION(16),
    /// 1 if the destination is an address of this host, and otherwise 0.
    LOCAL_DESTINATION(1),
    PROTOCOL(1),
    /// The byte of each family's header that names the next protocol.
    IPV4_PROTOCOL(1),
    IPV6_NEXT_HEADER(1),
    SOURCE_PORT(2),
    DESTINATION_PORT(2),
    /// Any other property of the sender, the receiver or their connection, such as conntrack's
    /// state. It has no known values.
    CONNECTION(0),
    /// Anything else, such as the length, the payload or a rate. It has no known values.
    OTHER(0);

    final int bytes;

    Field(int bytes) {
        this.bytes = bytes;
    }
}
