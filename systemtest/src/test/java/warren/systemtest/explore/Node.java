// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node in the model.
///
/// @param settings the lines of its `agent.conf`
record Node(String name, Uplink uplink, Release release, Map<String, String> settings) {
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
        return new Node(name, uplink, release, changed);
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
