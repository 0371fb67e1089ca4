// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

/// One thread and one buffer for all DNS sockets, so that a container costs neither. Thread-safe.
final class SocketPoller implements Closeable {
    private static final Logger LOG = System.getLogger(SocketPoller.class.getName());

    interface Reader {
        /// Takes one datagram or connection, so that busy sockets take turns. Must not block.
        ///
        /// @param buffer empty, and valid during this call only
        void read(ByteBuffer buffer) throws IOException;
    }

    private final Selector selector;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(DnsHeader.MAX_MESSAGE);

    private SocketPoller(Selector selector) {
        this.selector = selector;
    }

    static SocketPoller start() throws IOException {
        SocketPoller poller = new SocketPoller(Selector.open());
        Thread.ofPlatform().name("dns").daemon().start(poller::run);
        return poller;
    }

    /// A copy of what a [Reader] has read into the buffer.
    static byte[] received(ByteBuffer buffer) {
        byte[] message = new byte[buffer.position()];
        buffer.get(0, message);
        return message;
    }

    void register(SelectableChannel channel, Reader reader) throws IOException {
        int events = channel.validOps() & (SelectionKey.OP_READ | SelectionKey.OP_ACCEPT);
        channel.configureBlocking(false).register(selector, events, reader);
        selector.wakeup();
    }

    private void run() {
        while (selector.isOpen()) {
            try {
                selector.select(this::dispatch);
            } catch (ClosedSelectorException _) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot poll the DNS sockets", e);
            }
        }
    }

    private void dispatch(SelectionKey key) {
        try {
            ((Reader) key.attachment()).read(buffer.clear());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot read a DNS socket reason={0}", e.toString());
        } catch (RuntimeException e) { // one query must not stop all others
            LOG.log(Level.ERROR, "DNS query failed", e);
        }
    }

    /// Closes a channel. A registered one keeps its descriptor until the selector has woken up.
    void close(SelectableChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close a DNS socket reason={0}", e.toString());
        }
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        selector.close();
    }
}
