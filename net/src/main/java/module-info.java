// SPDX-License-Identifier: Apache-2.0

/// The values that all modules share: addresses, keys, and a WireGuard tunnel's configuration.
@SuppressWarnings("module") // the targets of the qualified export are compiled later
module warren.net {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;

    exports warren.net;
    exports warren.net.limit to
            warren.wireguard,
            warren.tunnel,
            warren.cluster,
            warren.paths,
            warren.websocket,
            warren.agent,
            warren.cli;
    exports warren.net.port to
            warren.tunnel,
            warren.paths,
            warren.websocket,
            warren.agent,
            warren.cli;
}
