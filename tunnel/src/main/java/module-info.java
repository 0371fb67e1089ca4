// SPDX-License-Identifier: Apache-2.0

/// The userspace WireGuard device: packet loops, the UAPI socket and the client of that socket.
@SuppressWarnings("module") // warren.agent and warren.websocket are compiled later
module warren.tunnel {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires transitive warren.net;
    requires transitive warren.wireguard;
    requires java.logging;
    requires jdk.management;
    requires warren.linux;

    exports warren.tunnel;
    exports warren.tunnel.relay;
    exports warren.tunnel.uapi;
    exports warren.tunnel.cipher to
            warren.agent;
    exports warren.tunnel.confine to
            warren.agent;
    exports warren.tunnel.files to
            warren.agent,
            warren.websocket;
}
