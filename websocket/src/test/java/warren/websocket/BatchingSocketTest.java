// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BatchingSocketTest {
    @Test
    void readsGrowToALimitAndEachFollowsAFlush() throws IOException {
        byte[] bytes = new byte[1 << 20];
        new Random(Long.getLong("warren.seed", 1)).nextBytes(bytes);
        InputStream kernel = new ByteArrayInputStream(bytes);
        List<Integer> reads = new ArrayList<>();
        List<Integer> readsAtFlush = new ArrayList<>();
        try (BatchingSocket socket =
                new BatchingSocket() {
                    @Override
                    int receive(byte[] buffer, int length) throws IOException {
                        assertEquals(reads.size(), readsAtFlush.getLast());
                        reads.add(length);
                        return kernel.read(buffer, 0, length);
                    }
                }) {
            socket.beforeRead(() -> readsAtFlush.add(reads.size()));

            assertArrayEquals(bytes, socket.getInputStream().readAllBytes());
            assertEquals(-1, socket.getInputStream().read());
        }
        assertEquals(reads.size(), readsAtFlush.size());
        assertTrue(reads.getFirst() <= 4096);
        assertEquals(BatchingSocket.MAX_READ, reads.getLast());
    }

    @Test
    void corkedBytesWaitForTheNextUncorkedWrite() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                BatchingSocket socket = new BatchingSocket()) {
            socket.connect(server.getLocalSocketAddress());
            for (int value = 1; value <= 6; value++) {
                socket.cork(value != 3 && value != 4);
                socket.getOutputStream().write(value);
            }
            socket.shutdownOutput();

            try (Socket peer = server.accept()) {
                assertArrayEquals(new byte[] {1, 2, 3, 4}, peer.getInputStream().readAllBytes());
            }
        }
    }
}
