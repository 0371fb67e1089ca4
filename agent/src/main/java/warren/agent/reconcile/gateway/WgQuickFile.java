// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.device.Device;
import warren.agent.machine.kernel.NodeNetwork;
import warren.cluster.node.HostPort;
import warren.net.IpPrefix;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// A device's configuration. The file has only settings that wg-quick and the Android, Apple and
/// Windows apps all accept, and no comments, which would enlarge its QR code.
///
/// @param privateKey null if the device has generated its own key
/// @param networks the addresses of the device's networks, starting with its first
/// @param searchDomain null if the device keeps its own DNS servers
public record WgQuickFile(
        Device device,
        @Nullable PrivateKey privateKey,
        List<IpPrefix> networks,
        @Nullable String searchDomain,
        PublicKey gateway,
        HostPort endpoint) {
    /// Keeps the device's NAT mapping open, so that containers can connect to the device.
    private static final int KEEPALIVE_SECONDS = 25;

    public String text() {
        List<String> lines = new ArrayList<>(List.of("[Interface]"));
        if (privateKey != null) {
            lines.add("PrivateKey = " + privateKey.toBase64());
        }
        lines.add("Address = " + device.address() + "/32");
        if (searchDomain != null) {
            lines.add("DNS = " + Device.dnsServer(networks.getFirst()) + ", " + searchDomain);
        }
        lines.addAll(
                List.of(
                        "MTU = " + NodeNetwork.DEVICE_MTU,
                        "",
                        "[Peer]",
                        "PublicKey = " + gateway.toBase64(),
                        "PresharedKey = " + device.presharedKey().toBase64(),
                        "AllowedIPs = " + allowedIps(),
                        "Endpoint = " + endpoint,
                        "PersistentKeepalive = " + KEEPALIVE_SECONDS));
        return String.join("\n", lines) + "\n";
    }

    /// The DNS server gets a route of its own. Otherwise a LAN that uses the start of the network's
    /// range would have the longer prefix, and the device would resolve no name at all.
    private String allowedIps() {
        String all = networks.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return searchDomain == null
                ? all
                : all + ", " + Device.dnsServer(networks.getFirst()) + "/32";
    }
}
