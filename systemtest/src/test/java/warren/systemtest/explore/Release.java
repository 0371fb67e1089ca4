// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;

/// A build that a node can run: a name from `systemtest/releases`, or the checkout's own.
record Release(String name) {
    static final Release CURRENT = new Release("current");

    /// The releases that share a cluster with this build, oldest first.
    static final List<String> EARLIER = List.of("3e15212", "110ed4d3", "44c7da73", "542508b9");

    Release {
        if (!name.equals("current") && !EARLIER.contains(name)) {
            throw new IllegalArgumentException("release '" + name + "' is not one of " + EARLIER);
        }
    }

    boolean rotatesKeys() {
        return isAfter("3e15212");
    }

    /// WebSocket, devices, access rules and the fast path.
    boolean hasExtensions() {
        return isAfter("110ed4d3");
    }

    boolean hasEphemeralNodes() {
        return isAfter("44c7da73");
    }

    /// Whether a mixed cluster holds the release to the same rules as the build under test.
    boolean meetsAllRules() {
        return isAfter("44c7da73");
    }

    boolean knows(String setting) {
        return switch (setting) {
            case "transport" -> isAfter("44c7da73");
            case "websocket", "device-port", "fast-path" -> hasExtensions();
            default -> true;
        };
    }

    private boolean isAfter(String other) {
        return equals(CURRENT) || EARLIER.indexOf(name) > EARLIER.indexOf(other);
    }
}
