// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import warren.net.IpAddress;

/// A UDP socket on this node's address, inside the tunnel. Any thread may send.
public interface GossipSocket extends Closeable {
    /// Receives datagrams and may keep the array. Called on any thread.
    interface Receiver {
        void onDatagram(IpAddress from, byte[] payload);
    }

    boolean isOpen();

    /// Sends on a best-effort basis. The gossip core sees every failure as packet loss.
    void send(IpAddress to, byte[] payload);
}
