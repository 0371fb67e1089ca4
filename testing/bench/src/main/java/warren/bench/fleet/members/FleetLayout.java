// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.util.List;
import java.util.stream.IntStream;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The addresses and names of the simulated members, which are numbered from 0.
public final class FleetLayout {
    /// The range of the members' underlay addresses. The real node routes it through one next hop,
    /// because the size of the neighbour table is limited for the whole host.
    public static final IpPrefix UNDERLAY = IpPrefix.parse("10.200.0.0/16");

    public static final int NAMES_PER_MEMBER = 20;

    /// How many members get a whole block in [#NETWORK], with room to spare.
    public static final int MAX_MEMBERS = 2000;

    static final OverlayNetwork NETWORK = OverlayNetwork.parse("10.100.0.0/14");
    static final int TUNNEL_PORT = 51820;
    static final int JOIN_PORT = 51821;

    private FleetLayout() {}

    static String name(int member) {
        return "member-" + member;
    }

    static Endpoint endpoint(int member) {
        return Endpoint.of(offset(UNDERLAY.address(), 1 + member), TUNNEL_PORT);
    }

    static IpPrefix block(int member) {
        int size = 1 << (32 - OverlayNetwork.BLOCK_LENGTH);
        IpAddress first = offset(NETWORK.prefix().address(), size * member);
        return new IpPrefix(first, OverlayNetwork.BLOCK_LENGTH);
    }

    /// The member's own IPv4 address in the overlay.
    static IpAddress host(int member) {
        return offset(block(member).address(), 1);
    }

    public static IpAddress container(int member, int number) {
        return offset(host(member), 1 + number);
    }

    static List<NamedAddress> names(int member) {
        return IntStream.range(0, NAMES_PER_MEMBER)
                .mapToObj(i -> new NamedAddress(containerName(member, i), container(member, i)))
                .toList();
    }

    private static String containerName(int member, int number) {
        return "project-" + member + "-web-" + number;
    }

    private static IpAddress offset(IpAddress base, int offset) {
        return IpAddress.v4((int) base.low() + offset);
    }
}
