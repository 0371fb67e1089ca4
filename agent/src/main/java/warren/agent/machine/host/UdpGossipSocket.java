// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import warren.net.IpAddress;

/// A UDP socket on this node's address, inside the tunnel. One thread receives; any may send.
///
/// It is bound to the node address only, so it receives nothing from the underlay. Processes and
/// containers on this host can send to it, but not from its port, so it drops their datagrams.
/// Gossip datagrams also carry a MAC under the key that the two nodes share.
record UdpGossipSocket(DatagramChannel channel, int port) implements GossipSocket {
    private static final Logger LOG = System.getLogger(UdpGossipSocket.class.getName());

    /// The UDP maximum. Gossip datagrams are shorter, but diagnostic requests may be padded.
    private static final int MAX_DATAGRAM = 65535;

    static UdpGossipSocket open(IpAddress address, int port, Receiver receiver) throws IOException {
        DatagramChannel channel;
        try {
            channel = DatagramChannel.open(StandardProtocolFamily.INET6);
        } catch (UnsupportedOperationException e) {
            throw new IOException(
                    "the host had no IPv6 address when the agent started; restart the agent", e);
        }
        try {
            channel.bind(new InetSocketAddress(address.toInetAddress(), port));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        UdpGossipSocket socket = new UdpGossipSocket(channel, port);
        // A platform thread: a virtual thread needs two more wake-ups per datagram, for the poller
        // and a carrier. On an idle node that doubles the cost of gossip.
        Thread.ofPlatform().name("gossip-rx").daemon(true).start(() -> socket.receive(receiver));
        return socket;
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void send(IpAddress to, byte[] payload) {
        try {
            channel.send(ByteBuffer.wrap(payload), new InetSocketAddress(to.toInetAddress(), port));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "gossip not sent to={0} reason={1}", to, e.getMessage());
        }
    }

    private void receive(Receiver receiver) {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_DATAGRAM);
        while (channel.isOpen()) {
            try {
                buffer.clear();
                if (channel.receive(buffer) instanceof InetSocketAddress from
                        && from.getPort() == port) {
                    byte[] payload = new byte[buffer.flip().remaining()];
                    buffer.get(payload);
                    receiver.onDatagram(IpAddress.of(from.getAddress()), payload);
                }
            } catch (IOException e) {
                if (channel.isOpen()) {
                    LOG.log(Level.DEBUG, "gossip not received reason={0}", e.getMessage());
                }
            } catch (RuntimeException e) { // one datagram must not stop all later ones
                LOG.log(Level.ERROR, "handling a datagram failed", e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
