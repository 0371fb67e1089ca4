// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import org.jspecify.annotations.Nullable;

/// An option of a command. Immutable.
///
/// @param name as typed: `--netns`
/// @param value the placeholder of its value in the usage; null for a switch
/// @param help one line
/// @param required whether the command needs it
/// @param repeatable whether it can have several values
record Option(
        String name, @Nullable String value, String help, boolean required, boolean repeatable) {
    static final Option JSON = flag("--json", "print JSON");
    static final Option IF_NEEDED = flag("--if-needed", "succeed if there is nothing to change");
    static final Option ALLOW_OVERLAP =
            flag("--allow-overlap", "accept host routes that overlap the overlay network");
    static final Option SECRET_FILE =
            valued(
                    "--secret-file",
                    "FILE",
                    "use the secret from `warren secret generate`; - for stdin");
    static final Option NETWORK = valued("--network", "NAME", "its network (default: warren)");
    static final Option NAME = valued("--name", "NAME", "node name (default: the hostname)");
    static final Option ENDPOINT =
            repeatable(
                    "--endpoint",
                    "HOST[:PORT]",
                    "address to advertise to peers; repeatable (default: the host's addresses)");

    static Option flag(String name, String help) {
        return new Option(name, null, help, false, false);
    }

    static Option valued(String name, String value, String help) {
        return new Option(name, value, help, false, false);
    }

    static Option repeatable(String name, String value, String help) {
        return new Option(name, value, help, false, true);
    }

    static Option required(String name, String value, String help) {
        return new Option(name, value, help, true, false);
    }

    /// The option as shown in the usage.
    String synopsis() {
        return value == null ? name : name + " " + value;
    }
}
