// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkException;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.linux.route.Family;
import warren.net.IpAddress;

/// Lists and changes the tracked connections of the namespace in which it was opened. Thread-safe.
public final class ConnectionTable implements AutoCloseable {
    // Numbers of `include/uapi/linux/netfilter/nfnetlink_conntrack.h` and `nf_conntrack_common.h`.
    private static final int NFNL_SUBSYS_CTNETLINK = 1;
    private static final int IPCTNL_MSG_CT_NEW = 0;
    private static final int IPCTNL_MSG_CT_GET = 1;
    private static final int IPCTNL_MSG_CT_DELETE = 2;
    private static final int CTA_TUPLE_ORIG = 1;
    private static final int CTA_TUPLE_REPLY = 2;
    private static final int CTA_STATUS = 3;
    private static final int CTA_PROTOINFO = 4;
    private static final int CTA_TIMEOUT = 7;
    private static final int CTA_COUNTERS_ORIG = 9;
    private static final int CTA_COUNTERS_REPLY = 10;
    private static final int CTA_COUNTERS_BYTES = 2;
    private static final int CTA_ZONE = 18;
    private static final int CTA_LABELS = 22;
    private static final int CTA_TUPLE_IP = 1;
    private static final int CTA_TUPLE_PROTO = 2;
    private static final int CTA_IP_V4_SRC = 1;
    private static final int CTA_IP_V4_DST = 2;
    private static final int CTA_IP_V6_SRC = 3;
    private static final int CTA_IP_V6_DST = 4;
    private static final int CTA_PROTO_NUM = 1;
    private static final int CTA_PROTO_SRC_PORT = 2;
    private static final int CTA_PROTO_DST_PORT = 3;
    private static final int CTA_PROTOINFO_TCP = 1;
    private static final int CTA_PROTOINFO_TCP_STATE = 1;
    private static final int CTA_PROTOINFO_TCP_FLAGS_ORIGINAL = 4;
    private static final int CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;
    private static final int CTA_PROTO_ICMP_ID = 4;
    private static final int CTA_PROTO_ICMPV6_ID = 7;
    private static final int TCP_CONNTRACK_SYN_RECV = 2;
    private static final int TCP_CONNTRACK_ESTABLISHED = 3;
    private static final int TCP_CONNTRACK_CLOSE_WAIT = 5;
    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;
    private static final int IPS_SEEN_REPLY = 2;
    private static final int IPS_ASSURED = 4;
    private static final int IPS_CONFIRMED = 8;
    private static final int IPS_SRC_NAT = 16;
    private static final int IPS_DST_NAT = 32;

    /// `struct nf_ct_tcp_flags`: sets `IP_CT_TCP_FLAG_BE_LIBERAL`, and clears
    /// `IP_CT_TCP_FLAG_MAXACK_SET`, with which a reset must be in the window.
    private static final byte[] LIBERAL = {0x08, 0x28};

    private final NetlinkSocket socket;

    private ConnectionTable(NetlinkSocket socket) {
        this.socket = socket;
    }

    public static ConnectionTable open() throws IOException {
        return new ConnectionTable(NetlinkSocket.open(NetlinkConstants.NETLINK_NETFILTER));
    }

    /// Reads the whole table, but keeps only the matching entries in memory. The kernel visits all
    /// buckets of the host's table, which takes several milliseconds.
    public List<Connection> find(Predicate<Connection> wanted) throws IOException {
        List<Connection> found = new ArrayList<>();
        scan(
                it -> {
                    if (wanted.test(it)) {
                        found.add(it);
                    }
                });
        return found;
    }

    /// Like [#find], but keeps no entry.
    public void scan(Consumer<Connection> receiver) throws IOException {
        socket.scan(
                request("list conntrack", IPCTNL_MSG_CT_GET, PayloadWriter.netfilter(0)),
                message -> {
                    Connection connection = decode(message.payload());
                    if (connection != null) {
                        receiver.accept(connection);
                    }
                });
    }

    /// The default zone's entry that has this flow in either direction; null if there is none.
    /// Unlike [#find], this takes only microseconds.
    public @Nullable Connection get(Flow flow) throws IOException {
        PayloadWriter query =
                PayloadWriter.netfilter(Family.of(flow.source()).number())
                        .nested(CTA_TUPLE_ORIG, it -> write(flow, it));
        try {
            List<NetlinkMessage> found =
                    socket.ask(request("get conntrack entry", IPCTNL_MSG_CT_GET, query));
            return found.isEmpty() ? null : decode(found.getFirst().payload());
        } catch (NetlinkException e) {
            if (e.errno() == Errno.ENOENT) {
                return null;
            }
            throw e;
        }
    }

    /// Does nothing if the entry has expired.
    public void delete(Connection connection) throws IOException {
        change(request("delete conntrack entry", IPCTNL_MSG_CT_DELETE, identify(connection)));
    }

    /// Adds an entry for a UDP flow, or for an established TCP connection with any sequence
    /// numbers.
    ///
    /// @return false if either direction has an entry already
    public boolean create(Flow request, int timeoutSeconds) throws IOException {
        PayloadWriter entry =
                PayloadWriter.netfilter(Family.of(request.source()).number())
                        .nested(CTA_TUPLE_ORIG, it -> write(request, it))
                        .nested(CTA_TUPLE_REPLY, it -> write(request.reversed(), it))
                        .big32(CTA_TIMEOUT, timeoutSeconds);
        if (request.protocol() == IPPROTO_TCP) {
            Consumer<PayloadWriter> state =
                    tcp -> writeLiberal(tcp.u8(CTA_PROTOINFO_TCP_STATE, TCP_CONNTRACK_ESTABLISHED));
            // Without a reply, packets would count as new. The kernel refuses a status without
            // CONFIRMED.
            entry.big32(CTA_STATUS, IPS_SEEN_REPLY | IPS_ASSURED | IPS_CONFIRMED);
            entry.nested(CTA_PROTOINFO, info -> info.nested(CTA_PROTOINFO_TCP, state));
        }
        int flags = NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_EXCL;
        try {
            socket.execute(
                    new NetlinkRequest(
                            "create conntrack entry",
                            NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_NEW,
                            flags,
                            entry));
            return true;
        } catch (NetlinkException e) {
            if (e.errno() == Errno.EEXIST) {
                return false;
            }
            throw e;
        }
    }

    private static void write(Flow flow, PayloadWriter tuple) {
        boolean ipv4 = flow.source().isV4();
        tuple.nested(
                CTA_TUPLE_IP,
                it ->
                        it.bytes(ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, flow.source().toBytes())
                                .bytes(
                                        ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST,
                                        flow.destination().toBytes()));
        tuple.nested(
                CTA_TUPLE_PROTO,
                it ->
                        it.u8(CTA_PROTO_NUM, flow.protocol())
                                .big16(CTA_PROTO_SRC_PORT, flow.sourcePort())
                                .big16(CTA_PROTO_DST_PORT, flow.destinationPort()));
    }

    private static void writeLiberal(PayloadWriter tcp) {
        tcp.bytes(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, LIBERAL)
                .bytes(CTA_PROTOINFO_TCP_FLAGS_REPLY, LIBERAL);
    }

    /// Makes a TCP connection's entry accept any sequence number. Does nothing if it has expired.
    public void ignoreWindows(Connection connection) throws IOException {
        Consumer<PayloadWriter> flags = ConnectionTable::writeLiberal;
        PayloadWriter update =
                identify(connection)
                        .nested(CTA_PROTOINFO, info -> info.nested(CTA_PROTOINFO_TCP, flags));
        change(request("update conntrack entry", IPCTNL_MSG_CT_NEW, update));
    }

    private static PayloadWriter identify(Connection connection) {
        Connection.Key key = connection.key();
        PayloadWriter query =
                PayloadWriter.netfilter(key.family()).bytes(CTA_TUPLE_ORIG, key.tuple().array());
        if (key.zone() != 0) { // a kernel without zones refuses the attribute
            query.big16(CTA_ZONE, key.zone());
        }
        return query;
    }

    private void change(NetlinkRequest request) throws IOException {
        try {
            socket.execute(request);
        } catch (NetlinkException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
        }
    }

    private static NetlinkRequest request(String operation, int message, PayloadWriter payload) {
        return new NetlinkRequest(operation, NFNL_SUBSYS_CTNETLINK << 8 | message, 0, payload);
    }

    /// Null for a malformed message.
    static @Nullable Connection decode(PayloadReader in) {
        int family = in.field8();
        in.skip(3);
        byte[] original = {};
        Tuple reply = new Tuple();
        int status = 0;
        int zone = 0;
        int timeout = 0;
        int tcpState = 0;
        long bytes = 0;
        boolean labelled = false;
        for (AttributeReader each = in.attributes(); each.next(); ) {
            switch (each.type()) {
                case CTA_TUPLE_ORIG -> original = each.bytes();
                case CTA_TUPLE_REPLY -> reply.read(each.nested());
                case CTA_STATUS -> status = Integer.reverseBytes(each.u32());
                case CTA_ZONE -> zone = each.big16();
                case CTA_TIMEOUT -> timeout = Integer.reverseBytes(each.u32());
                case CTA_PROTOINFO -> tcpState = tcpState(each.nested());
                case CTA_COUNTERS_ORIG, CTA_COUNTERS_REPLY -> bytes += bytes(each.nested());
                case CTA_LABELS -> labelled = true;
                default -> {}
            }
        }
        Tuple first = new Tuple();
        first.read(PayloadReader.of(original).attributes());
        Flow request = first.toFlow();
        Flow response = reply.toFlow();
        if (in.malformed() != null || request == null || response == null) {
            return null;
        }
        boolean open =
                request.protocol() == IPPROTO_UDP
                        || (tcpState >= TCP_CONNTRACK_ESTABLISHED
                                && tcpState <= TCP_CONNTRACK_CLOSE_WAIT);
        return new Connection(
                request,
                response,
                (status & IPS_DST_NAT) != 0,
                (status & IPS_SRC_NAT) != 0,
                (status & IPS_ASSURED) != 0,
                labelled,
                open ? timeout : 0,
                (status & IPS_SEEN_REPLY) != 0 && tcpState != TCP_CONNTRACK_SYN_RECV,
                bytes,
                new Connection.Key(family, ByteBuffer.wrap(original), zone));
    }

    private static long bytes(AttributeReader counters) {
        return counters.seek(CTA_COUNTERS_BYTES) ? Long.reverseBytes(counters.u64()) : 0;
    }

    /// 0 for another protocol.
    private static int tcpState(AttributeReader protocols) {
        while (protocols.next()) {
            if (protocols.type() == CTA_PROTOINFO_TCP) {
                for (AttributeReader fields = protocols.nested(); fields.next(); ) {
                    if (fields.type() == CTA_PROTOINFO_TCP_STATE) {
                        return fields.u8();
                    }
                }
            }
        }
        return 0;
    }

    private static final class Tuple {
        private @Nullable IpAddress source;
        private @Nullable IpAddress destination;
        private int protocol;
        private int sourcePort;
        private int destinationPort;

        @Nullable Flow toFlow() {
            return source == null || destination == null
                    ? null
                    : new Flow(protocol, source, sourcePort, destination, destinationPort);
        }

        void read(AttributeReader parts) {
            while (parts.next()) {
                AttributeReader fields = parts.nested();
                if (parts.type() == CTA_TUPLE_IP) {
                    readAddresses(fields);
                } else if (parts.type() == CTA_TUPLE_PROTO) {
                    readProtocol(fields);
                }
            }
        }

        private void readProtocol(AttributeReader fields) {
            while (fields.next()) {
                switch (fields.type()) {
                    case CTA_PROTO_NUM -> protocol = fields.u8();
                    case CTA_PROTO_SRC_PORT, CTA_PROTO_ICMP_ID, CTA_PROTO_ICMPV6_ID ->
                            sourcePort = fields.big16();
                    case CTA_PROTO_DST_PORT -> destinationPort = fields.big16();
                    default -> {}
                }
            }
        }

        private void readAddresses(AttributeReader fields) {
            while (fields.next()) {
                switch (fields.type()) {
                    case CTA_IP_V4_SRC, CTA_IP_V6_SRC -> source = fields.address();
                    case CTA_IP_V4_DST, CTA_IP_V6_DST -> destination = fields.address();
                    default -> {}
                }
            }
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
