// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node in the model.
///
/// @param settings the lines of its `agent.conf`
/// @param forgetAfter the seconds given to `--forget-after`, or 0 for a permanent node
record Node(
        String name,
        Uplink uplink,
        Release release,
        Map<String, String> settings,
        int forgetAfter) {
    /// Members wait at least this many seconds before they forget an ephemeral node.
    private static final int MIN_TIMEOUT = 30;

    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "port",
                    "51820",
                    "join-port",
                    "51821",
                    "device-port",
                    "51823",
                    "websocket",
                    "off",
                    "relay",
                    "on",
                    "interface",
                    "wg0");

    String setting(String key) {
        return settings.getOrDefault(key, DEFAULTS.getOrDefault(key, "auto"));
    }

    Node with(Map<String, String> changes) {
        Map<String, String> changed = new TreeMap<>(settings);
        changed.putAll(changes);
        return new Node(name, uplink, release, changed, forgetAfter);
    }

    Node running(Release other) {
        return new Node(name, uplink, other, settings, forgetAfter);
    }

    boolean isEphemeral() {
        return forgetAfter > 0;
    }

    /// The seconds for which an ephemeral node may be dead.
    int timeout() {
        return Math.max(MIN_TIMEOUT, forgetAfter);
    }

    boolean isPublic() {
        return uplink == Uplink.PUBLIC;
    }

    boolean isEntryPoint() {
        return !setting("websocket").equals("off");
    }

    boolean usesUdp() {
        return uplink.passesUdp() && !setting("transport").equals("websocket");
    }

    /// Whether `port` has the default port of devices. That is accepted, but no device works.
    boolean displacesDevices() {
        return Stream.of("port", "device-port")
                .allMatch(key -> setting(key).equals(DEFAULTS.get("device-port")));
    }

    /// Two settings that the agent must refuse because they name the same port, or an empty list.
    List<String> collision() {
        return Stream.of(List.of("port", "device-port"), List.of("websocket", "join-port"))
                .filter(keys -> setting(keys.getFirst()).equals(setting(keys.getLast())))
                .filter(keys -> !(keys.contains("port") && displacesDevices()))
                .findFirst()
                .orElse(List.of());
    }
}
