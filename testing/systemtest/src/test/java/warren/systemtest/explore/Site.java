// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.List;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.WebProxies;

/// A real node and its place in the lab.
///
/// @param lan the segment that the node is plugged into
/// @param host the node's number on that segment
/// @param publicHost its number, or its router's, on the lab's Internet
record Site(WarrenNode node, Lan lan, int host, int publicHost, String gateway) {
    Machine machine() {
        return node.machine();
    }

    /// The name of the node's port on the segment's bridge.
    String switchPort() {
        return "port" + host;
    }

    String publicIpv4() {
        return "10.9.0." + publicHost;
    }

    String publicIpv6() {
        return "fd09::" + Integer.toHexString(publicHost);
    }

    void addDefaultRoute() {
        machine().sh("ip route replace default via " + gateway);
    }

    void configure(Node model) {
        List<String> lines = new ArrayList<>();
        model.settings().forEach((key, value) -> lines.add(key + " = " + value));
        if (model.uplink() == Uplink.PROXY) {
            lines.add("proxy = http://alice:" + WebProxies.PASSWORD + "@" + gateway + ":3128");
        }
        node.configure(lines.toArray(String[]::new));
    }
}
