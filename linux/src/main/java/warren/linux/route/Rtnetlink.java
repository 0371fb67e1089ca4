// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkException;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// Reads and changes the network objects of one network namespace, one request at a time.
///
/// `…Add` fails if the object exists already (`EEXIST`). `…Replace` creates or changes it.
/// `…Delete` returns whether there was something to delete. All throw `NetlinkException` if the
/// kernel refuses. Thread-safe.
public final class Rtnetlink implements AutoCloseable {
    private static final int CREATE = NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_EXCL;
    private static final int REPLACE =
            NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_REPLACE;

    private final NetlinkSocket socket;

    private Rtnetlink(NetlinkSocket socket) {
        this.socket = socket;
    }

    /// Uses the calling thread's namespace.
    public static Rtnetlink open() throws IOException {
        return new Rtnetlink(NetlinkSocket.open(NetlinkConstants.NETLINK_ROUTE));
    }

    /// Uses another namespace, and keeps it alive until this object is closed.
    public static Rtnetlink open(NetworkNamespace namespace) throws IOException {
        return namespace.run(Rtnetlink::open);
    }

    public List<Link> links() throws IOException {
        return list(
                "link",
                RtnetlinkConstants.RTM_GETLINK,
                LinkCodec.query(0, null),
                LinkCodec::decode);
    }

    /// Null if no link has that index.
    public @Nullable Link link(int index) throws IOException {
        return getLink("link show " + index, LinkCodec.query(index, null));
    }

    /// Null if no link has that name.
    public @Nullable Link link(String name) throws IOException {
        return getLink("link show " + name, LinkCodec.query(0, LinkSettings.requireName(name)));
    }

    /// The other end of a veth pair; null if it is gone or in the same namespace.
    public @Nullable Link peerOf(Link veth) throws IOException {
        if (veth.peerNamespace() < 0) {
            return null;
        }
        PayloadWriter query =
                LinkCodec.query(veth.peer(), null)
                        .u32(RtnetlinkConstants.IFLA_TARGET_NETNSID, veth.peerNamespace());
        try {
            return getLink("link show peer of " + veth.name(), query);
        } catch (NetlinkException e) {
            if (e.errno() == Errno.EINVAL) { // the namespace is gone
                return null;
            }
            throw e;
        }
    }

    /// Creates a link and returns the kernel's description of it. All settings, alias included, are
    /// complete before the link is set up. If the kernel refuses one of them, the link is deleted
    /// again.
    @CanIgnoreReturnValue
    public Link linkAdd(NewLink link) throws IOException {
        String operation = "link add " + link.name();
        execute(operation, RtnetlinkConstants.RTM_NEWLINK, CREATE, LinkCodec.create(link));
        try {
            var made = linkNow(operation, link.name());
            linkSet(made.index(), link.settings());
            return linkNow(operation, link.name());
        } catch (IOException e) {
            deleteAfter(e, link.name());
            throw e;
        }
    }

    /// Changes the settings that are present. If the kernel refuses one, others may have been
    /// changed.
    public void linkSet(int index, LinkSettings settings) throws IOException {
        if (!settings.equals(LinkSettings.NONE)) {
            execute(
                    "link set " + index,
                    RtnetlinkConstants.RTM_SETLINK,
                    0,
                    LinkCodec.set(index, settings));
        }
    }

    /// Isolates a bridge port: it exchanges no frames with other isolated ports.
    public void isolate(int port) throws IOException {
        execute(
                "bridge port isolate " + port,
                RtnetlinkConstants.RTM_SETLINK,
                0,
                LinkCodec.isolate(port));
    }

    /// Deletes a link; deleting one end of a veth pair also deletes the other.
    @CanIgnoreReturnValue
    public boolean linkDelete(int index) throws IOException {
        return delete(
                "link delete " + index,
                RtnetlinkConstants.RTM_DELLINK,
                LinkCodec.header(index),
                Errno.ENODEV);
    }

    public List<AssignedAddress> addresses() throws IOException {
        return list(
                "address",
                RtnetlinkConstants.RTM_GETADDR,
                AddressCodec.query(),
                AddressCodec::decode);
    }

    /// The addresses in the namespace of a veth's other end, without entering that namespace. Empty
    /// if both ends are in this namespace.
    public List<AssignedAddress> addressesBehind(Link veth) throws IOException {
        if (veth.peerNamespace() < 0) {
            return List.of();
        }
        PayloadWriter query =
                AddressCodec.query()
                        .u32(RtnetlinkConstants.IFA_TARGET_NETNSID, veth.peerNamespace());
        return list("address", RtnetlinkConstants.RTM_GETADDR, query, AddressCodec::decode);
    }

    public void addressAdd(AssignedAddress address) throws IOException {
        addressNew("add", CREATE, address);
    }

    /// Adds the address. If it exists, changes its flags and scope.
    public void addressReplace(AssignedAddress address) throws IOException {
        addressNew("replace", REPLACE, address);
    }

    @CanIgnoreReturnValue
    public boolean addressDelete(AssignedAddress address) throws IOException {
        return delete(
                "address delete " + address.cidr() + " link " + address.link(),
                RtnetlinkConstants.RTM_DELADDR,
                AddressCodec.encode(address),
                Errno.EADDRNOTAVAIL);
    }

    public List<Route> routes(RouteFilter filter) throws IOException {
        try {
            return list(
                    "route",
                    RtnetlinkConstants.RTM_GETROUTE,
                    RouteCodec.query(filter),
                    RouteCodec::decode);
        } catch (NetlinkException e) {
            // For the kernel, a table does not exist until a route is added to it.
            if (e.errno() == Errno.ENOENT && filter.table() != 0) {
                return List.of();
            }
            throw e;
        }
    }

    /// The route that a packet from this host to `destination` would take now, according to all
    /// rules and tables. Null if there is none.
    ///
    /// @param mark the firewall mark of the packet's socket; 0 for none
    public @Nullable Route routeTo(IpAddress destination, int mark) throws IOException {
        String operation = "route get " + destination;
        var query = RouteCodec.lookup(destination, mark);
        try {
            return get(operation, RtnetlinkConstants.RTM_GETROUTE, query, RouteCodec::decode);
        } catch (NetlinkException e) {
            return switch (e.errno()) {
                // Routes of type prohibit and blackhole return the last two errors.
                case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EACCES, Errno.EINVAL -> null;
                default -> throw e;
            };
        }
    }

    public void routeAdd(Route route) throws IOException {
        routeNew("add", CREATE, route);
    }

    /// Adds the route, or replaces the one with the same destination, table and priority.
    public void routeReplace(Route route) throws IOException {
        routeNew("replace", REPLACE, route);
    }

    /// Deletes the route that matches all fields present in `route`, except MTU and source.
    @CanIgnoreReturnValue
    public boolean routeDelete(Route route) throws IOException {
        return delete(
                "route delete " + route.destination(),
                RtnetlinkConstants.RTM_DELROUTE,
                RouteCodec.encodeDeletion(route),
                Errno.ESRCH);
    }

    /// Deletes the first rule that has all of this rule's selectors, even if it has further ones.
    @CanIgnoreReturnValue
    public boolean ruleDelete(RuleEntry rule) throws IOException {
        return delete(
                "rule delete " + rule.destination(),
                RtnetlinkConstants.RTM_DELRULE,
                RuleCodec.encode(rule),
                Errno.ENOENT);
    }

    /// Adds a rule behind the existing rules of its priority.
    public void ruleAdd(RuleEntry rule) throws IOException {
        execute(
                "rule add " + rule.destination(),
                RtnetlinkConstants.RTM_NEWRULE,
                CREATE,
                RuleCodec.encode(rule));
    }

    /// The rules in the order in which the kernel tries them.
    public List<RuleEntry> ruleEntries(Family family) throws IOException {
        return list(
                "rule",
                RtnetlinkConstants.RTM_GETRULE,
                RuleCodec.query(family),
                RuleCodec::decodeEntry);
    }

    /// The neighbours of all links and both families, without proxies.
    public List<Neighbour> neighbours() throws IOException {
        return list(
                "neighbour",
                RtnetlinkConstants.RTM_GETNEIGH,
                NeighbourCodec.query(),
                NeighbourCodec::decode);
    }

    public void neighbourReplace(Neighbour neighbour) throws IOException {
        execute(
                "neighbour replace " + neighbour.address(),
                RtnetlinkConstants.RTM_NEWNEIGH,
                REPLACE,
                NeighbourCodec.encode(neighbour));
    }

    @CanIgnoreReturnValue
    public boolean neighbourDelete(Neighbour neighbour) throws IOException {
        return delete(
                "neighbour delete " + neighbour.address(),
                RtnetlinkConstants.RTM_DELNEIGH,
                NeighbourCodec.encode(neighbour),
                Errno.ENOENT);
    }

    /// The forwarding database of a VXLAN link.
    public List<FdbEntry> fdb(int link) throws IOException {
        return list("fdb", RtnetlinkConstants.RTM_GETNEIGH, FdbCodec.query(link), FdbCodec::decode);
    }

    /// The index of the port on which a bridge has seen an address outside any VLAN; 0 if it has
    /// not. A bridge that filters VLANs learns no such entries. Needs Linux 5.0.
    public int bridgePort(int bridge, MacAddress address) throws IOException {
        String operation = "fdb get " + address;
        var query =
                NeighbourCodec.header(RtnetlinkConstants.AF_BRIDGE, 0, 0, 0)
                        .u32(RtnetlinkConstants.NDA_MASTER, bridge)
                        .bytes(RtnetlinkConstants.NDA_LLADDR, address.toBytes());
        try {
            Integer port =
                    get(operation, RtnetlinkConstants.RTM_GETNEIGH, query, NeighbourCodec::link);
            return port == null ? 0 : port;
        } catch (NetlinkException e) {
            if (e.errno() == Errno.ENOENT || e.errno() == Errno.EINVAL) { // or the bridge is gone
                return 0;
            }
            throw e;
        }
    }

    public void fdbReplace(FdbEntry entry) throws IOException {
        execute(
                "fdb replace " + entry.linkAddress(),
                RtnetlinkConstants.RTM_NEWNEIGH,
                REPLACE,
                FdbCodec.encode(entry));
    }

    @CanIgnoreReturnValue
    public boolean fdbDelete(FdbEntry entry) throws IOException {
        return delete(
                "fdb delete " + entry.linkAddress(),
                RtnetlinkConstants.RTM_DELNEIGH,
                FdbCodec.encode(entry),
                Errno.ENOENT);
    }

    @Override
    public void close() {
        socket.close();
    }

    private void addressNew(String subcommand, int flags, AssignedAddress address)
            throws IOException {
        execute(
                "address " + subcommand + " " + address.cidr() + " link " + address.link(),
                RtnetlinkConstants.RTM_NEWADDR,
                flags,
                AddressCodec.encode(address));
    }

    private void routeNew(String subcommand, int flags, Route route) throws IOException {
        execute(
                "route " + subcommand + " " + route.destination(),
                RtnetlinkConstants.RTM_NEWROUTE,
                flags,
                RouteCodec.encode(route));
    }

    private Link linkNow(String operation, String name) throws IOException {
        var link = link(name);
        if (link == null) {
            throw new NetlinkException(operation, Errno.ENODEV, "somebody deleted it");
        }
        return link;
    }

    private void deleteAfter(IOException failure, String name) {
        try {
            var link = link(name);
            if (link != null) {
                linkDelete(link.index());
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private @Nullable Link getLink(String operation, PayloadWriter query) throws IOException {
        try {
            return get(operation, RtnetlinkConstants.RTM_GETLINK, query, LinkCodec::decode);
        } catch (NetlinkException e) {
            if (e.errno() == Errno.ENODEV) {
                return null;
            }
            throw e;
        }
    }

    private <T> @Nullable T get(
            String operation,
            int type,
            PayloadWriter query,
            Function<PayloadReader, @Nullable T> decoder)
            throws IOException {
        var answer = socket.ask(new NetlinkRequest(operation, type, 0, query));
        List<T> found = NetlinkMessage.decode(operation, answer, decoder);
        return found.isEmpty() ? null : found.getFirst();
    }

    private void execute(String operation, int type, int flags, PayloadWriter payload)
            throws IOException {
        socket.execute(new NetlinkRequest(operation, type, flags, payload));
    }

    private boolean delete(String operation, int type, PayloadWriter payload, int absent)
            throws IOException {
        try {
            execute(operation, type, 0, payload);
            return true;
        } catch (NetlinkException e) {
            if (e.errno() == absent) {
                return false;
            }
            throw e;
        }
    }

    private <T> List<T> list(
            String what,
            int type,
            PayloadWriter query,
            Function<PayloadReader, @Nullable T> decoder)
            throws IOException {
        return socket.dump(new NetlinkRequest(what + " show", type, 0, query), decoder);
    }
}
