// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.container.Ports;
import warren.agent.map.LiveMap;
import warren.agent.map.NetworkMap;
import warren.agent.map.SharedSubnets;
import warren.agent.member.GossipLoop;
import warren.agent.member.MembersView;
import warren.agent.member.NodeLookup;
import warren.agent.names.Names;
import warren.agent.problem.NameList;
import warren.agent.problem.Refusal;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Eviction;
import warren.control.RefusedException;
import warren.control.text.NameText;
import warren.net.IpAddress;

/// Finds what a user means by the name of a node or a container, or by an address. Thread-safe.
public record TargetResolver(LiveMap map, GossipLoop gossip, Names names) {
    /// The length of an IPv6 address with an embedded IPv4 address. Members may send text of any
    /// length.
    private static final int LONGEST_ADDRESS = 45;

    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.+)]|([^:]+))(:[0-9]+)(/.*)?");

    /// A destination, and the port that the user asks about.
    public record Service(String name, Ports ports) {}

    /// One end of a path.
    ///
    /// @param node null for this node
    /// @param address the address of a container on that node; null for the node itself
    public record Target(@Nullable Member node, @Nullable IpAddress address) {
        public static final Target LOCAL_NODE = new Target(null, null);
    }

    /// @throws RefusedException saying what is wrong with the name or the address
    public Target resolve(String wanted) throws RefusedException {
        for (String spelling : NameText.spellings(wanted)) {
            Target target = lookUp(spelling);
            if (target != null) {
                return target;
            }
        }
        throw notFound(wanted);
    }

    /// Null if [#resolve] fails.
    public @Nullable Target find(String wanted) {
        try {
            return resolve(wanted);
        } catch (RefusedException _) {
            return null;
        }
    }

    /// Splits `NAME:PORT[/udp]`, unless all of it is a name. The default protocol is TCP.
    public Service service(String wanted) throws RefusedException {
        Matcher parts = WITH_PORT.matcher(wanted);
        if (!parts.matches() || find(wanted) != null) {
            return new Service(wanted, Ports.ALL);
        }
        String protocol =
                Objects.requireNonNullElse(parts.group(4), "/tcp").toLowerCase(Locale.ROOT);
        try {
            return new Service(
                    Objects.requireNonNullElse(parts.group(1), parts.group(2)),
                    Ports.parse(parts.group(3) + protocol));
        } catch (IllegalArgumentException _) {
            throw Refusal.of("invalid port in " + wanted, "write NAME:PORT or NAME:PORT/udp");
        }
    }

    private @Nullable Target lookUp(String wanted) throws RefusedException {
        IpAddress address = parse(wanted);
        if (address != null) {
            return at(address);
        }
        Target target = node(wanted, String::equals);
        if (target == null) {
            target = container(wanted);
        }
        return target == null ? node(wanted, String::equalsIgnoreCase) : target;
    }

    private @Nullable Target node(String wanted, BiPredicate<String, String> same)
            throws RefusedException {
        MembersView view = gossip.view();
        if (NodeLookup.isLocal(wanted, view, same)) {
            return Target.LOCAL_NODE;
        }
        Member member = NodeLookup.matchLive(wanted, view, same);
        return member == null ? null : new Target(member, null);
    }

    private @Nullable Target container(String wanted) throws RefusedException {
        List<IpAddress> found = addressesOf(wanted);
        if (found.isEmpty()) {
            return null;
        }
        if (found.size() > 1) {
            String addresses = String.join(", ", found.stream().map(IpAddress::toString).toList());
            throw Refusal.of(
                    found.size() + " containers are called " + wanted + ": " + addresses,
                    "specify one by its own name or its address, which `warren containers` lists");
        }
        // After an address conflict, the address of a local container leads to another node.
        Container here = map.get().container(found.getFirst());
        if (here != null && here.title().equalsIgnoreCase(wanted)) {
            return new Target(null, here.address());
        }
        return at(found.getFirst());
    }

    /// The addresses of the containers with this name. A local container hides all others.
    private List<IpAddress> addressesOf(String name) {
        for (Container local : map.get().local().containers()) {
            if (name.equals(local.title()) || name.equals(local.name())) {
                return List.of(local.address());
            }
        }
        return names.find(name);
    }

    /// Translates a target into a form that means the same on every node.
    public String portable(String wanted) {
        Target target = find(wanted); // the other node may know a name that is unknown here
        return target == null ? wanted : Objects.toString(target.address(), wanted);
    }

    private static @Nullable IpAddress parse(String text) {
        try {
            return text.length() <= LONGEST_ADDRESS
                            && text.matches("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*")
                    ? IpAddress.parse(text)
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// The eviction of the node that once had a name or id; null if there was none.
    @Nullable Eviction eviction(String wanted) {
        for (String name : NameText.spellings(wanted)) {
            for (Eviction each : gossip.keyring().evictions()) {
                if (name.equalsIgnoreCase(each.name())
                        || name.equalsIgnoreCase(each.evicted().toString())) {
                    return each;
                }
            }
        }
        return null;
    }

    private RefusedException notFound(String wanted) {
        NetworkMap now = map.get();
        List<String> unreachable =
                now.peers().stream()
                        .filter(peer -> !now.carriesTraffic(peer.id()))
                        .map(peer -> peer.record().name())
                        .toList();
        return Refusal.of(
                "no node or running container named " + wanted,
                unreachable.isEmpty()
                        ? "see `warren peers` and `warren containers`, which also lists devices until they expire"
                        : "this node may lack the names of containers on %s, which it does not reach; see `warren status`"
                                .formatted(NameList.of(unreachable, 3)));
    }

    private Target at(IpAddress address) throws RefusedException {
        MembersView view = gossip.view();
        if (isNode(view.own(), address)) {
            return Target.LOCAL_NODE;
        }
        for (Member member : view.members()) {
            if (member.state().isListed() && isNode(member.record(), address)) {
                return new Target(member, null);
            }
        }
        return new Target(owner(address), address);
    }

    /// Whether an address is the node's tunnel address or one of its underlay addresses.
    private boolean isNode(NodeRecord record, IpAddress address) {
        return NodeAddress.of(map.get().cluster().id(), record.id()).equals(address)
                || SharedSubnets.addresses(record.content().endpoints()).contains(address);
    }

    /// The node that owns a container's address; null if the local node owns the address.
    private @Nullable Member owner(IpAddress address) throws RefusedException {
        NetworkMap now = map.get();
        NodeId owner = now.owner(address);
        if (owner == null) {
            boolean inside =
                    NodeAddress.inside(now.cluster()).stream().anyMatch(it -> it.contains(address));
            throw Refusal.of(
                    inside
                            ? "no node owns " + address + ", so no container has it"
                            : address + " is neither an overlay address nor a node address",
                    "run `warren addresses` to list address owners");
        }
        return now.member(owner);
    }
}
