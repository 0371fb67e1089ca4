// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a worker may use.
///
/// @param networks by name, or by subnet if a network has no name
/// @param names the container names that count on other nodes
/// @param share whether its containers' labels reach proxies
/// @param devices what its devices' names end with, after a dot; null if it may have no devices
public record WorkerRights(
        List<String> networks, List<String> names, boolean share, @Nullable String devices)
        implements Message {
    public WorkerRights {
        networks = List.copyOf(networks);
        names = List.copyOf(names);
    }

    /// The role of a node, in one line.
    ///
    /// @param rights null for an admin
    public static String role(@Nullable WorkerRights rights) {
        return rights == null ? "admin" : "worker (" + rights.describe() + ")";
    }

    public String describe() {
        List<String> parts = new ArrayList<>();
        parts.add("networks: " + String.join(", ", networks));
        parts.add("names: " + (names.isEmpty() ? "none" : String.join(", ", names)));
        if (share) {
            parts.add("shares labels");
        }
        if (devices != null) {
            parts.add("devices: NAME." + devices);
        }
        return String.join("; ", parts);
    }

    /// The steps that give a worker other rights, for the middle of a sentence.
    ///
    /// @param worker its name, or a phrase such as "this worker"
    /// @param options what the new invitation needs, such as "`--share`"
    public static String howToChange(String worker, String options) {
        return "evict %s, run `warren leave --force` on it, and invite it again with %s"
                .formatted(worker, options);
    }
}
