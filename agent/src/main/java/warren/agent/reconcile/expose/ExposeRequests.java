// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.net.InetAddress;
import java.util.List;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.agent.machine.device.Device;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.control.ExposeRequest;
import warren.control.RefusedException;
import warren.control.text.UserText;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Checks the fields of a request of `warren expose add`.
final class ExposeRequests {
    private static final IpAddress LOCALHOST = IpAddress.parse("127.0.0.1");

    /// "This network", and the reserved addresses up to the broadcast address (RFC 6890).
    private static final List<IpPrefix> RESERVED =
            List.of(IpPrefix.parse("0.0.0.0/8"), IpPrefix.parse("240.0.0.0/4"));

    private ExposeRequests() {}

    /// In lower case.
    static String name(String text) throws RefusedException {
        String name = NamedAddress.ofTitle(UserText.value(text));
        if (!Device.isName(name) || name.matches("[0-9-]+")) {
            throw Diagnosis.of("the machine's name is invalid")
                    .fix(
                            "give a name of up to 63 letters, digits and dashes, and then the address",
                            "warren expose add nas 192.168.1.20 --ports 445")
                    .refusal();
        }
        return name;
    }

    static List<Ports> ports(ExposeRequest request) throws RefusedException {
        try {
            return ExposedMachine.parsePorts(request.ports());
        } catch (IllegalArgumentException e) {
            throw RefusedException.of("the ports are invalid", e.getMessage());
        }
    }

    /// @param node this node's name, which also means `localhost`
    static IpAddress target(ExposeRequest request, String node, IpPrefix overlay)
            throws RefusedException {
        String text = UserText.value(request.target());
        if (text.equalsIgnoreCase("localhost") || text.equalsIgnoreCase(node)) {
            return LOCALHOST;
        }
        IpAddress target = ipv4(text);
        InetAddress inet = target.toInetAddress();
        if (overlay.contains(target)) {
            throw RefusedException.of(
                    target + " is in the overlay network",
                    "give the machine's address on this node's LAN, or `localhost` for this node");
        }
        if (inet.isMulticastAddress()
                || inet.isLinkLocalAddress()
                || RESERVED.stream().anyMatch(it -> it.contains(target))) {
            throw RefusedException.of(
                    target + " is a link-local, multicast or reserved address",
                    "give the machine's address on this node's LAN, or `localhost` for this node");
        }
        return target;
    }

    private static IpAddress ipv4(String text) throws RefusedException {
        try {
            IpAddress address = IpAddress.parse(text);
            if (address.isV4()) {
                return address;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, together with addresses of the other family.
        }
        throw RefusedException.of(
                "the target must be one IPv4 address, without a port",
                "write it as in 192.168.1.20, or `localhost` for this node, and list the ports in --ports");
    }
}
