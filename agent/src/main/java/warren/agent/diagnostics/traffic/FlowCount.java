// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.FlowGroup;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.IpAddress;

/// The recent connections of one [FlowGroup], as one node sees them. Agents exchange lists of them,
/// each in this form:
///
/// ```
/// flags (1) | client (4 or 16) | server (4 or 16) | port (2) | varint connections | varint bytes
/// ```
///
/// Bits 0 and 1 of the flags have the protocol, and bits 2 and 3 the [Source]. Bits 4 and 5 mark a
/// client or server with an IPv6 address.
///
/// @param connections 0 for refusals, and for a client's datagrams that got no reply
/// @param bytes 0 if they were not counted
public record FlowCount(FlowGroup group, Source source, int connections, long bytes) {
    /// Where the traffic is recorded.
    public enum Source {
        /// In the server's conntrack table.
        SERVER,
        CLIENT,
        BOTH,
        /// In a node's list of refusals.
        REFUSALS
    }

    private static final List<Ports.Protocol> PROTOCOLS =
            List.of(Ports.Protocol.TCP, Ports.Protocol.UDP, Ports.Protocol.OTHER);
    private static final List<Source> SOURCES =
            List.of(Source.SERVER, Source.CLIENT, Source.BOTH, Source.REFUSALS);
    private static final int PROTOCOL_BITS = 3;
    private static final int SOURCE_SHIFT = 2;
    private static final int IPV6_CLIENT = 16;
    private static final int IPV6_SERVER = 32;

    static FlowCount refused(FlowGroup group) {
        return new FlowCount(group, Source.REFUSALS, 0, 0);
    }

    boolean refused() {
        return source == Source.REFUSALS;
    }

    /// The end whose table has not listed this traffic; null if both have, or for a refusal.
    @Nullable IpAddress otherEnd() {
        return switch (source) {
            case SERVER -> group.client();
            case CLIENT -> group.server();
            case BOTH, REFUSALS -> null;
        };
    }

    FlowCount from(Source other) {
        return new FlowCount(group, other, connections, bytes);
    }

    FlowCount plus(FlowCount other) {
        return new FlowCount(group, source, connections + other.connections, bytes + other.bytes);
    }

    public static String encode(List<FlowCount> all) {
        WireWriter out = new WireWriter();
        for (FlowCount each : all) {
            FlowGroup group = each.group;
            out.u8(
                            PROTOCOLS.indexOf(group.protocol())
                                    | (SOURCES.indexOf(each.source) << SOURCE_SHIFT)
                                    | (group.client().isV4() ? 0 : IPV6_CLIENT)
                                    | (group.server().isV4() ? 0 : IPV6_SERVER))
                    .put(group.client().toBytes())
                    .put(group.server().toBytes())
                    .u16(group.port())
                    .varint(each.connections)
                    .varint(each.bytes);
        }
        return Base64.getEncoder().encodeToString(out.toBytes());
    }

    /// Null if the text is malformed.
    static @Nullable List<FlowCount> decode(String text) {
        WireReader in;
        try {
            in = new WireReader(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            return null;
        }
        List<FlowCount> all = new ArrayList<>();
        while (in.remaining() > 0) {
            FlowCount next = read(in);
            if (next == null) {
                return null;
            }
            all.add(next);
        }
        return all;
    }

    private static @Nullable FlowCount read(WireReader in) {
        int flags = in.u8();
        byte[] client = in.take((flags & IPV6_CLIENT) == 0 ? 4 : 16);
        byte[] server = in.take((flags & IPV6_SERVER) == 0 ? 4 : 16);
        int port = in.u16();
        long connections = in.varint();
        long bytes = in.varint();
        if (in.failed()
                || (flags & PROTOCOL_BITS) >= PROTOCOLS.size()
                || connections < 0
                || connections > Integer.MAX_VALUE
                || bytes < 0) {
            return null;
        }
        Ports.Protocol protocol = PROTOCOLS.get(flags & PROTOCOL_BITS);
        var group =
                new FlowGroup(
                        IpAddress.of(client),
                        IpAddress.of(server),
                        protocol,
                        protocol == Ports.Protocol.OTHER ? 0 : port);
        return new FlowCount(
                group, SOURCES.get((flags >> SOURCE_SHIFT) & 3), (int) connections, bytes);
    }
}
