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
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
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
    private static final int CTA_ZONE = 18;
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
    private static final int CTA_PROTOINFO_TCP_FLAGS_ORIGINAL = 4;
    private static final int CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;
    private static final int IPS_ASSURED = 4;
    private static final int IPS_SRC_NAT = 16;
    private static final int IPS_DST_NAT = 32;

    /// `struct nf_ct_tcp_flags`: sets `IP_CT_TCP_FLAG_BE_LIBERAL`, and clears
    /// `IP_CT_TCP_FLAG_MAXACK_SET`,
    /// with which a reset must be in the window.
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
        socket.scan(
                request("list conntrack", IPCTNL_MSG_CT_GET, PayloadWriter.netfilter(0)),
                message -> {
                    Connection connection = decode(message.payload());
                    if (connection != null && wanted.test(connection)) {
                        found.add(connection);
                    }
                });
        return found;
    }

    /// Does nothing if the entry has expired.
    public void delete(Connection connection) throws IOException {
        change(request("delete conntrack entry", IPCTNL_MSG_CT_DELETE, identify(connection)));
    }

    /// Makes a TCP connection's entry accept any sequence number. Does nothing if it has expired.
    public void ignoreWindows(Connection connection) throws IOException {
        Consumer<PayloadWriter> flags =
                tcp ->
                        tcp.bytes(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, LIBERAL)
                                .bytes(CTA_PROTOINFO_TCP_FLAGS_REPLY, LIBERAL);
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
        for (AttributeReader each = in.attributes(); each.next(); ) {
            switch (each.type()) {
                case CTA_TUPLE_ORIG -> original = each.bytes();
                case CTA_TUPLE_REPLY -> reply.read(each.nested());
                case CTA_STATUS -> status = Integer.reverseBytes(each.u32());
                case CTA_ZONE -> zone = each.big16();
                default -> {}
            }
        }
        Tuple request = new Tuple();
        request.read(PayloadReader.of(original).attributes());
        if (in.malformed() != null
                || request.destination == null
                || reply.source == null
                || reply.destination == null) {
            return null;
        }
        return new Connection(
                reply.protocol,
                reply.destination,
                reply.source,
                request.destination,
                request.sourcePort,
                request.destinationPort,
                (status & IPS_DST_NAT) != 0,
                (status & IPS_SRC_NAT) != 0,
                (status & IPS_ASSURED) != 0,
                new Connection.Key(family, ByteBuffer.wrap(original), zone));
    }

    private static final class Tuple {
        private @Nullable IpAddress source;
        private @Nullable IpAddress destination;
        private int protocol;
        private int sourcePort;
        private int destinationPort;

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
                    case CTA_PROTO_SRC_PORT -> sourcePort = fields.big16();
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
