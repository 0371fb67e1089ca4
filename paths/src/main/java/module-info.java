// SPDX-License-Identifier: Apache-2.0

/// Chooses the path to each peer. Pure: events and time in, instructions out.
@SuppressWarnings("module") // warren.agent is compiled later
module warren.paths {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires transitive warren.net;
    requires transitive warren.cluster;
    requires warren.wireguard;

    exports warren.paths to
            warren.agent;
}
