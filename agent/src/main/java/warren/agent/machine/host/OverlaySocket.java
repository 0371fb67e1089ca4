// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// A UDP socket on the node address, which exists only while the tunnel does. One thread binds and
/// closes it; any may send.
public final class OverlaySocket {
    /// The pause between attempts to bind while the address is missing.
    public static final long REBIND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Host host;
    private final IpAddress address;
    private final int port;
    private final GossipSocket.Receiver receiver;
    private volatile @Nullable GossipSocket socket;
    private volatile @Nullable String error;

    public OverlaySocket(Host host, IpAddress address, int port, GossipSocket.Receiver receiver) {
        this.host = host;
        this.address = address;
        this.port = port;
        this.receiver = receiver;
    }

    /// Binds the socket unless it is open, and returns whether it is open now.
    @CanIgnoreReturnValue
    public boolean bind() {
        GossipSocket open = socket;
        try {
            if (open == null || !open.isOpen()) {
                socket = host.openGossip(address, port, receiver);
            }
            error = null;
        } catch (IOException e) {
            error = String.valueOf(e.getMessage());
        }
        return error == null;
    }

    /// Why the last [#bind] failed; null if it did not.
    public @Nullable String error() {
        return error;
    }

    /// Drops the datagram while the socket is not bound.
    public void send(IpAddress to, byte[] payload) {
        GossipSocket open = socket;
        if (open != null) {
            open.send(to, payload);
        }
    }

    public void close() throws IOException {
        GossipSocket open = socket;
        socket = null;
        if (open != null) {
            open.close();
        }
    }
}
