// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;

/// Reports changes in a network namespace.
///
/// Events begin with `open`: open the monitor first and list the objects afterwards, so that you
/// miss nothing. One platform thread waits in `receive`; any thread may `close`.
public final class NetworkMonitor implements AutoCloseable {
    /// Holds some thousands of events, so that a burst causes no `Resync`, for example when a node
    /// with many containers starts.
    private static final int RECEIVE_BUFFER = 1 << 20;

    public enum Topic {
        LINKS(RtnetlinkConstants.RTNLGRP_LINK),
        ADDRESSES(RtnetlinkConstants.RTNLGRP_IPV4_IFADDR, RtnetlinkConstants.RTNLGRP_IPV6_IFADDR),
        ROUTES(RtnetlinkConstants.RTNLGRP_IPV4_ROUTE, RtnetlinkConstants.RTNLGRP_IPV6_ROUTE),
        RULES(RtnetlinkConstants.RTNLGRP_IPV4_RULE, RtnetlinkConstants.RTNLGRP_IPV6_RULE),
        NEIGHBOURS(RtnetlinkConstants.RTNLGRP_NEIGH),
        /// The sysctls of links that the kernel reports ("netconf"), such as `forwarding`. Writing
        /// the value that one already has is not an event.
        SETTINGS(RtnetlinkConstants.RTNLGRP_IPV4_NETCONF, RtnetlinkConstants.RTNLGRP_IPV6_NETCONF),

        /// Qdiscs and filters.
        TRAFFIC_CONTROL(RtnetlinkConstants.RTNLGRP_TC);

        private final int ipv4Group;
        private final int ipv6Group;

        /// A topic with one group for both families.
        Topic(int group) {
            this(group, group);
        }

        Topic(int ipv4Group, int ipv6Group) {
            this.ipv4Group = ipv4Group;
            this.ipv6Group = ipv6Group;
        }
    }

    private final NetlinkSocket socket;

    // Owned by the thread that receives.
    private final Queue<NetworkEvent> pending = new ArrayDeque<>();

    private NetworkMonitor(NetlinkSocket socket) {
        this.socket = socket;
    }

    /// Uses the calling thread's namespace.
    public static NetworkMonitor open(Set<Topic> topics) throws IOException {
        return open(topics, RECEIVE_BUFFER);
    }

    /// @param receiveBuffer in bytes
    public static NetworkMonitor open(Set<Topic> topics, int receiveBuffer) throws IOException {
        var socket = NetlinkSocket.open(NetlinkConstants.NETLINK_ROUTE);
        try {
            socket.receiveBuffer(receiveBuffer);
            for (var topic : topics) {
                socket.join(topic.ipv4Group);
                socket.join(topic.ipv6Group);
            }
            return new NetworkMonitor(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Makes the existing links arrive as events too, so that the caller need not list them before
    /// it listens. Call it once, before the first [#receive].
    public void announceLinks() throws IOException {
        socket.announce(
                new NetlinkRequest(
                        "link show", RtnetlinkConstants.RTM_GETLINK, 0, LinkCodec.query(0, null)));
    }

    /// Waits for the next event; null once the monitor is closed.
    public @Nullable NetworkEvent receive() throws IOException {
        while (pending.isEmpty()) {
            try {
                var batch = socket.receive();
                if (batch == null) {
                    return null;
                }
                accept(batch);
            } catch (ErrnoException e) {
                if (e.errno() != Errno.ENOBUFS) {
                    throw e;
                }
                pending.add(NetworkEvent.Resync.OVERFLOW);
            }
        }
        return pending.remove();
    }

    /// Discards the waiting events, and returns whether there were any. The kernel queues an event
    /// before the call that makes the change returns, except for a new IPv6 address. The alias of a
    /// link that is down, and routes that go with their next hop, cause no event. Use either this
    /// method or [#receive].
    public boolean hasChanged() {
        return socket.dropWaiting();
    }

    @Override
    public void close() {
        socket.close();
    }

    private void accept(NetlinkMessage.Batch batch) {
        for (var message : batch.messages()) {
            var event = decode(message);
            if (event != null) {
                pending.add(event);
            }
        }
        if (batch.malformed() != null) {
            pending.add(NetworkEvent.Resync.MALFORMED);
        }
    }

    /// Null for a message that is not one of our events.
    static @Nullable NetworkEvent decode(NetlinkMessage message) {
        var in = message.payload();
        return switch (message.type()) {
            case RtnetlinkConstants.RTM_NEWLINK ->
                    event(in, LinkCodec::decode, NetworkEvent.LinkChanged::new);
            case RtnetlinkConstants.RTM_DELLINK ->
                    event(in, LinkCodec::decode, NetworkEvent.LinkRemoved::new);
            case RtnetlinkConstants.RTM_NEWADDR ->
                    event(in, AddressCodec::decode, NetworkEvent.AddressChanged::new);
            case RtnetlinkConstants.RTM_DELADDR ->
                    event(in, AddressCodec::decode, NetworkEvent.AddressRemoved::new);
            case RtnetlinkConstants.RTM_NEWROUTE ->
                    event(in, RouteCodec::decode, NetworkEvent.RouteChanged::new);
            case RtnetlinkConstants.RTM_DELROUTE ->
                    event(in, RouteCodec::decode, NetworkEvent.RouteRemoved::new);
            case RtnetlinkConstants.RTM_NEWRULE ->
                    event(in, RuleCodec::decode, NetworkEvent.RuleChanged::new);
            case RtnetlinkConstants.RTM_DELRULE ->
                    event(in, RuleCodec::decode, NetworkEvent.RuleRemoved::new);
            case RtnetlinkConstants.RTM_NEWNEIGH ->
                    event(in, NeighbourCodec::decode, NetworkEvent.NeighbourChanged::new);
            case RtnetlinkConstants.RTM_DELNEIGH ->
                    event(in, NeighbourCodec::decode, NetworkEvent.NeighbourRemoved::new);
            case RtnetlinkConstants.RTM_NEWNETCONF ->
                    event(in, NetworkMonitor::linkOfSettings, NetworkEvent.SettingsChanged::new);
            case RtnetlinkConstants.RTM_NEWQDISC,
                    RtnetlinkConstants.RTM_DELQDISC,
                    RtnetlinkConstants.RTM_NEWTFILTER,
                    RtnetlinkConstants.RTM_DELTFILTER ->
                    event(in, NetworkMonitor::linkOfFilter, NetworkEvent.SettingsChanged::new);
            default -> null;
        };
    }

    /// Reads a `struct netconfmsg` and its attributes.
    private static Integer linkOfSettings(PayloadReader in) {
        in.skip(4);
        AttributeReader attributes = in.attributes();
        return attributes.seek(RtnetlinkConstants.NETCONFA_IFINDEX) ? attributes.u32() : 0;
    }

    /// Reads a `struct tcmsg`.
    private static Integer linkOfFilter(PayloadReader in) {
        in.skip(4);
        return in.field32();
    }

    private static <T> @Nullable NetworkEvent event(
            PayloadReader in,
            Function<PayloadReader, @Nullable T> decoder,
            Function<T, NetworkEvent> factory) {
        var object = decoder.apply(in);
        if (in.malformed() != null) {
            return NetworkEvent.Resync.MALFORMED;
        }
        return object == null ? null : factory.apply(object);
    }
}
