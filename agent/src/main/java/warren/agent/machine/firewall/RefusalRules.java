// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import warren.linux.netfilter.Nftables;
import warren.net.IpAddress;

/// Records who was refused at which port, in sets whose elements expire. Only refused packets pass
/// these rules. A sender can add only a few elements per minute, so that a port scan leaves room
/// for the other senders.
public final class RefusalRules {
    /// The UDP port to which diagnostics send the datagrams that only test this host's own routes.
    /// It is traceroute's first port, and unused by convention.
    public static final int TEST_PORT = 33434;

    /// The time is that for which conntrack keeps a closed TCP connection.
    private static final String EXPIRY = "flags dynamic, timeout; timeout 2m; size 4096";

    /// How many refusals of one sender are recorded at once.
    public static final int BURST = 64;

    private static final String LIMIT = "limit rate 30/minute burst " + BURST + " packets";
    private static final String CHAIN = "wr_record_refusal";
    private static final String REFUSALS = "wr_refusals";
    private static final String SENDERS = "wr_refusal_senders";

    /// The rule to add just before one that refuses a packet.
    static final String RECORD = "jump " + CHAIN;

    /// A late packet of a closed TCP connection is no attempt to connect.
    private static final String ONLY_ATTEMPTS =
            """
        meta pkttype != host return
        meta l4proto != { tcp, udp } return
        tcp flags & (syn | ack) != syn return
        udp dport %d return
        """
                    .formatted(TEST_PORT);

    private RefusalRules() {}

    static void add(NftScript script) {
        script.add(CHAIN, ONLY_ATTEMPTS);
        for (int version : List.of(4, 6)) {
            String family = version == 4 ? "ip" : "ip6";
            script.set(REFUSALS + version, refusalsType(version), Stream.empty());
            script.set(SENDERS + version, sendersType(family), Stream.empty());
            script.add(CHAIN, update(family, version));
        }
    }

    /// The content of a table that the kernel accepts only if it accepts these rules.
    static String probe() {
        return "set %s4 { %s; }\nset %s4 { %s; }\nchain %s {\n%s}"
                .formatted(
                        REFUSALS,
                        refusalsType(4),
                        SENDERS,
                        sendersType("ip"),
                        CHAIN,
                        ONLY_ATTEMPTS + update("ip", 4));
    }

    private static String refusalsType(int version) {
        return "type ipv%1$d_addr . ipv%1$d_addr . inet_proto . inet_service; %2$s"
                .formatted(version, EXPIRY);
    }

    /// Without the limit here, nft 0.9.8 crashes when it loads a saved ruleset that has elements.
    private static String sendersType(String family) {
        return "typeof " + family + " saddr; " + EXPIRY + "; " + LIMIT;
    }

    /// A known element costs its sender nothing, but is not renewed. A sender therefore never has
    /// more elements than the [#LIMIT] admits in two minutes.
    private static String update(String family, int version) {
        String key = "%1$s saddr . %1$s daddr . meta l4proto . th dport".formatted(family);
        return """
        %1$s @%2$s return
        update @%3$s { %4$s saddr %5$s } update @%2$s { %1$s }
        """
                .formatted(key, REFUSALS + version, SENDERS + version, family, LIMIT);
    }

    /// The refusals of the last two minutes, with the addresses that the packets had. Loading the
    /// whole table again empties the list; see [KeptRefusals].
    static List<FlowGroup> read() throws IOException {
        List<FlowGroup> all = new ArrayList<>();
        try (Nftables nftables = Nftables.open()) {
            nftables.keys(NftRuleset.TABLE, REFUSALS + 4).forEach(it -> all.add(decode(it, 4)));
            nftables.keys(NftRuleset.TABLE, REFUSALS + 6).forEach(it -> all.add(decode(it, 16)));
        }
        return all;
    }

    /// The kernel pads each field of a key to four bytes.
    private static FlowGroup decode(byte[] key, int addressLength) {
        int end = 2 * addressLength;
        return FlowGroup.of(
                IpAddress.of(Arrays.copyOf(key, addressLength)),
                IpAddress.of(Arrays.copyOfRange(key, addressLength, end)),
                Byte.toUnsignedInt(key[end]),
                ByteBuffer.wrap(key).getChar(end + 4));
    }
}
