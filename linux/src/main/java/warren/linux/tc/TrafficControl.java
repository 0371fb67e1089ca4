// SPDX-License-Identifier: Apache-2.0
package warren.linux.tc;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.bpf.BpfProgram;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;

/// Reads and changes the qdiscs and filters of the namespace in which it was opened. Thread-safe.
///
/// ```
///  |  tcm_family   |  pad                                          |
///  |                          tcm_ifindex                          |
///  |                          tcm_handle                           |
///  |                          tcm_parent                           |
///  |        tcm_info: for a filter, its priority and protocol      |
/// ```
public final class TrafficControl implements AutoCloseable {
    // Numbers of `include/uapi/linux/rtnetlink.h`, `pkt_sched.h`, `pkt_cls.h` and `if_ether.h`.
    private static final int RTM_NEWQDISC = 36;
    private static final int RTM_DELQDISC = 37;
    private static final int RTM_GETQDISC = 38;
    private static final int RTM_NEWTFILTER = 44;
    private static final int RTM_DELTFILTER = 45;
    private static final int RTM_GETTFILTER = 46;
    private static final int TCA_KIND = 1;
    private static final int TCA_OPTIONS = 2;
    private static final int TCA_BPF_FD = 6;
    private static final int TCA_BPF_NAME = 7;
    private static final int TCA_BPF_FLAGS = 8;
    private static final int TCA_BPF_FLAGS_GEN = 9;
    private static final int TCA_BPF_ID = 11;
    private static final int TCA_BPF_FLAG_ACT_DIRECT = 1;
    private static final int TCA_CLS_FLAGS_SKIP_HW = 1;
    private static final int TC_H_CLSACT = 0xffff_fff1;
    private static final int TC_H_MAJ_MASK = 0xffff_0000;

    private static final int TC_H_MIN_INGRESS = 0xfff2;
    private static final int TC_H_MIN_EGRESS = 0xfff3;
    private static final short ETH_P_ALL = 3;

    /// @param kind such as `noqueue`, `tbf`, `clsact` or `ingress`
    public record Qdisc(int link, String kind) {}

    /// @param name of its eBPF program; empty for other filters
    /// @param program that program's ID; 0 for other filters
    public record Filter(int priority, String name, int program) {}

    /// An `ingress` qdisc has only [#INGRESS] filters, and a `clsact` qdisc has both kinds.
    public enum Direction {
        INGRESS(TC_H_MIN_INGRESS),
        EGRESS(TC_H_MIN_EGRESS);

        private final int parent;

        Direction(int minor) {
            this.parent = TC_H_MAJ_MASK | minor;
        }
    }

    private final NetlinkSocket socket;

    private TrafficControl(NetlinkSocket socket) {
        this.socket = socket;
    }

    public static TrafficControl open() throws IOException {
        return new TrafficControl(NetlinkSocket.open(NetlinkConstants.NETLINK_ROUTE));
    }

    public List<Qdisc> qdiscs() throws IOException {
        return socket.dump(
                new NetlinkRequest("qdisc show", RTM_GETQDISC, 0, header(0, 0, 0, 0)),
                TrafficControl::qdisc);
    }

    public List<Filter> filters(int link, Direction direction) throws IOException {
        PayloadWriter query = header(link, 0, direction.parent, 0);
        return socket.dump(
                new NetlinkRequest("filter show " + link, RTM_GETTFILTER, 0, query),
                TrafficControl::filter);
    }

    /// Fails if the link has a `clsact` or `ingress` qdisc.
    public void addClsact(int link) throws IOException {
        int flags = NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_EXCL;
        socket.execute(
                new NetlinkRequest("qdisc add clsact " + link, RTM_NEWQDISC, flags, clsact(link)));
    }

    /// Also deletes its filters.
    public void deleteClsact(int link) throws IOException {
        socket.execute(
                new NetlinkRequest("qdisc delete clsact " + link, RTM_DELQDISC, 0, clsact(link)));
    }

    /// Adds a filter, or replaces its program atomically. It outlives this process.
    public void replaceFilter(int link, Direction direction, int priority, BpfProgram program)
            throws IOException {
        PayloadWriter filter =
                bpfFilter(link, direction, 1, priority)
                        .nested(
                                TCA_OPTIONS,
                                options ->
                                        options.u32(TCA_BPF_FD, program.fd().number())
                                                .string(TCA_BPF_NAME, program.name())
                                                .u32(TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT)
                                                .u32(TCA_BPF_FLAGS_GEN, TCA_CLS_FLAGS_SKIP_HW));
        int flags = NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_REPLACE;
        socket.execute(new NetlinkRequest("filter replace " + link, RTM_NEWTFILTER, flags, filter));
    }

    public void deleteFilter(int link, Direction direction, int priority) throws IOException {
        socket.execute(
                new NetlinkRequest(
                        "filter delete " + link,
                        RTM_DELTFILTER,
                        0,
                        bpfFilter(link, direction, 0, priority)));
    }

    private static PayloadWriter clsact(int link) {
        return header(link, TC_H_MAJ_MASK, TC_H_CLSACT, 0).string(TCA_KIND, "clsact");
    }

    private static PayloadWriter bpfFilter(
            int link, Direction direction, int handle, int priority) {
        int info = priority << 16 | Short.reverseBytes(ETH_P_ALL);
        return header(link, handle, direction.parent, info).string(TCA_KIND, "bpf");
    }

    private static PayloadWriter header(int link, int handle, int parent, int info) {
        return new PayloadWriter()
                .field32(0)
                .field32(link)
                .field32(handle)
                .field32(parent)
                .field32(info);
    }

    static Qdisc qdisc(PayloadReader in) {
        in.skip(4);
        int link = in.field32();
        in.skip(12);
        AttributeReader attributes = in.attributes();
        return new Qdisc(link, attributes.seek(TCA_KIND) ? attributes.string() : "");
    }

    /// Null for the entry without a handle that precedes the filters of each priority.
    static @Nullable Filter filter(PayloadReader in) {
        in.skip(8);
        int handle = in.field32();
        in.skip(4);
        int priority = in.field32() >>> 16;
        String name = "";
        int program = 0;
        AttributeReader attributes = in.attributes();
        if (attributes.seek(TCA_KIND)
                && attributes.string().equals("bpf")
                && attributes.seek(TCA_OPTIONS)) {
            for (AttributeReader option = attributes.nested(); option.next(); ) {
                switch (option.type()) {
                    case TCA_BPF_NAME -> name = option.string();
                    case TCA_BPF_ID -> program = option.u32();
                    default -> {}
                }
            }
        }
        return handle == 0 ? null : new Filter(priority, name, program);
    }

    @Override
    public void close() {
        socket.close();
    }
}
