// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static warren.control.text.ShellText.quote;

import java.util.Locale;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.RuleEntry;
import warren.net.IpPrefix;

/// Shell commands that remove a routing conflict.
final class IpCommands {
    private IpCommands() {}

    /// Deletes the route, or the address for which the kernel created it.
    static String delete(Route route, Snapshot snapshot) {
        Link link = snapshot.link(route.link());
        String dev = link == null ? "" : " dev " + quote(link.name());
        for (AssignedAddress address : snapshot.addresses()) {
            if (route.protocol() == RtnetlinkConstants.RTPROT_KERNEL
                    && address.link() == route.link()
                    && route.destination().contains(address.address())) {
                return "ip address del " + address.cidr() + dev;
            }
        }
        return ip(route.destination())
                + " route del "
                + (route.type() == Route.Type.UNICAST
                        ? route.destination() + dev
                        : word(route.type()) + " " + route.destination())
                + (route.priority() == 0
                        ? ""
                        : " metric " + Integer.toUnsignedString(route.priority()))
                + table(route.table());
    }

    static String delete(RuleEntry entry) {
        IpPrefix to = entry.destination();
        return ip(to)
                + " rule del priority "
                + Integer.toUnsignedString(entry.rule().priority())
                + (to.length() == 0 ? "" : " to " + to)
                + " "
                + word(entry.rule().action());
    }

    /// Makes lookups of `prefix` skip a table.
    static String exempt(IpPrefix prefix, int table) {
        return ip(prefix) + " route add throw " + prefix + table(table);
    }

    private static String ip(IpPrefix prefix) {
        return prefix.address().isV4() ? "ip" : "ip -6";
    }

    private static String table(int table) {
        return table == RtnetlinkConstants.RT_TABLE_MAIN
                ? ""
                : " table " + Integer.toUnsignedString(table);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
