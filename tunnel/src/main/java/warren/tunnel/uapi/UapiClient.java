// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.KeyChange;

/// Reads and changes a running userspace tunnel, ours or `wireguard-go`, through its UAPI socket.
/// Immutable and thread-safe. Each request opens a connection of its own, so it also reaches a
/// tunnel that was restarted.
public final class UapiClient {
    /// The directory in which every userspace implementation listens, and in which `wg` looks.
    public static final Path SOCKET_DIRECTORY = Path.of("/var/run/wireguard");

    /// The response timeout: a tunnel needs milliseconds, unless it is stopped.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Path socket;

    /// @param socket the tunnel's socket, in any directory
    public UapiClient(Path socket) {
        this.socket = socket;
    }

    /// The tunnel's configuration and the state of its peers.
    ///
    /// @throws IOException if the tunnel is missing, does not answer within [#TIMEOUT], refuses
    ///     ([UapiException]) or does not speak the protocol
    public InterfaceState get() throws IOException {
        return get(new ParsedPeers());
    }

    /// Like [#get()], but faster for a caller that polls and passes the same `previous` each time.
    public InterfaceState get(ParsedPeers previous) throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            out.text("get=1\n\n");
            return exchange(out, "get " + socket, previous);
        }
    }

    /// Applies a change. If the tunnel refuses a line ([UapiException]), it may have applied the
    /// lines before it: `wireguard-go` does so always, our tunnel only if the operating system
    /// refused.
    ///
    /// @throws IOException as [#get()]
    public void set(InterfaceConfig change) throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            UapiConfigWriter.write(change, out);
            exchange(out, "set " + socket, new ParsedPeers());
        }
    }

    /// Changes keys and keeps sessions.
    ///
    /// @throws IOException as [#get()]; tunnels without this extension close the connection
    public void rotate(KeyChange change) throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            UapiRotateCodec.write(change, out);
            exchange(out, "rotate " + socket, new ParsedPeers());
        }
    }

    /// @throws IOException as [#get()]; tunnels without this extension close the connection
    public TunnelCounters counters() throws IOException {
        try (UapiOutput out = new UapiOutput();
                UapiConnection connection = UapiConnection.open(socket, TIMEOUT)) {
            out.text("counters=1\n\n");
            connection.write(out.bytes());
            return TunnelCounters.read(new UapiInput(connection.input()));
        }
    }

    private InterfaceState exchange(UapiOutput request, String operation, ParsedPeers previous)
            throws IOException {
        try (UapiConnection connection = UapiConnection.open(socket, TIMEOUT);
                UapiInput answer = new UapiInput(connection.input())) {
            connection.write(request.bytes());
            return UapiStateCodec.read(answer, operation, previous);
        }
    }
}
