// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.util.ArrayList;
import java.util.List;
import warren.net.Endpoint;
import warren.tunnel.relay.RelayOptions;

/// Finds settings that give two of Warren's listeners the same port.
///
/// `port` may equal the default port of a feature that starts on demand, such as 51823 for
/// devices, because such a node works as long as the feature is unused.
final class PortCollisions {
    private static final int VXLAN_PORT = 4789;

    private PortCollisions() {}

    /// Describes each collision, naming both users of the port.
    static List<String> collisions(AgentConfig config) {
        List<String> found = new ArrayList<>();
        ServiceSettings services = config.services();
        int devices = services.devicePort();
        if (devices != ServiceSettings.DEFAULTS.devicePort()) {
            if (devices == config.tunnelPort()) {
                found.add(describe("device-port", "`port`", "UDP " + devices));
            } else if (devices == RelayOptions.PORT && config.relayMbit() > 0) {
                found.add(describe("device-port", "`relay`", "UDP " + devices));
            } else if (devices == VXLAN_PORT) {
                found.add(describe("device-port", "VXLAN for `trust`", "UDP " + devices));
            }
        }
        Endpoint entry = services.webSocket();
        if (entry != null && entry.port() == config.joinPort()) {
            found.add(describe("websocket", "`join-port`", "TCP " + entry.port()));
        }
        Endpoint metrics = services.metrics();
        if (metrics != null && metrics.port() == config.joinPort()) {
            found.add(describe("metrics", "`join-port`", "TCP " + metrics.port()));
        } else if (metrics != null && entry != null && overlap(metrics, entry)) {
            found.add(describe("metrics", "`websocket`", "TCP " + metrics.port()));
        }
        return found;
    }

    private static boolean overlap(Endpoint a, Endpoint b) {
        return a.port() == b.port() && (a.equals(b) || isWildcard(a) || isWildcard(b));
    }

    private static boolean isWildcard(Endpoint listener) {
        return listener.address().toInetAddress().isAnyLocalAddress();
    }

    private static String describe(String key, String other, String port) {
        return "`" + key + "` and " + other + " both use " + port + " (change `" + key + "`)";
    }
}
