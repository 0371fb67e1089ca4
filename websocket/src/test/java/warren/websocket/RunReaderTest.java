// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RunReaderTest {
    private static final int MEMORY = 200_000;

    private final List<String> runs = new ArrayList<>();
    private final RunReader reader =
            new RunReader(
                    MemorySegment.ofArray(new byte[MEMORY]),
                    (channel, offset, length, size) ->
                            runs.add("%d:%d+%d/%d".formatted(channel, offset, length, size)));

    /// Reads one message with `count` equal datagrams.
    private void read(int channel, int type, int count, int length) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(WebSocketConnection.MAX_MESSAGE);
        byte[] datagram = new byte[length];
        datagram[0] = (byte) type;
        for (int i = 0; i < count; i++) {
            Datagrams.write(message, channel, datagram, length);
        }
        assertTrue(reader.read(message.flip(), 64));
    }

    @Test
    void aRunSpansMessagesUpToTheLimitsOfOnePacket() throws IOException {
        for (int i = 0; i < 5; i++) {
            read(0, Datagrams.TRANSPORT, 12, 1312);
        }
        read(1, Datagrams.TRANSPORT, 70, 100);
        reader.finish();

        assertEquals(
                List.of(
                        "0:0+64288/1312",
                        "0:64288+14432/1312",
                        "1:78720+6400/100",
                        "1:85120+600/100"),
                runs);
    }

    @Test
    void aShorterDatagramEndsARunAndOtherTypesStayAlone() throws IOException {
        read(0, Datagrams.TRANSPORT, 2, 100);
        read(0, Datagrams.TRANSPORT, 2, 50);
        read(0, 1, 2, 50);
        read(0, Datagrams.TRANSPORT, 1, 50);
        read(0, Datagrams.TRANSPORT, 1, 60);
        reader.finish();

        assertEquals(
                List.of(
                        "0:0+250/100",
                        "0:250+50/50",
                        "0:300+50/50",
                        "0:350+50/50",
                        "0:400+50/50",
                        "0:450+60/60"),
                runs);
    }

    @Test
    void finishingFreesTheMemory() throws IOException {
        read(0, Datagrams.TRANSPORT, 1, 100);
        assertEquals(MEMORY - 100, reader.room());
        reader.finish();
        read(0, Datagrams.TRANSPORT, 1, 60);
        reader.finish();

        assertEquals(List.of("0:0+100/100", "0:0+60/60"), runs);
    }
}
