// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import warren.net.InterfaceState;

/// Whatever arrives on the socket, or comes back from it, leads to an answer and never to an
/// unexpected exception.
class UapiFuzzTest {
    @FuzzTest
    void anyStreamIsRequestsOrTheirRefusal(byte[] stream) throws IOException {
        try (UapiRequestParser parser = new UapiRequestParser(new ByteArrayInputStream(stream))) {
            boolean more = true;
            while (more) {
                more =
                        switch (parser.next()) {
                            case UapiRequest.Set _, UapiRequest.Rotate _ -> true;
                            case UapiRequest.Refused refused -> !refused.last();
                            case UapiRequest.Simple simple -> simple == UapiRequest.Simple.GET;
                        };
            }
        }
    }

    @FuzzTest
    void anyAnswerIsAStateOrAnIoException(byte[] stream) {
        InterfaceState state = read(stream);
        if (state == null) {
            return;
        }
        try (UapiOutput out = new UapiOutput()) {
            UapiStateCodec.write(state, out);
            out.line(UapiKey.ERRNO, 0);
            out.end();
            ByteBuffer bytes = out.bytes();
            byte[] again = new byte[bytes.remaining()];
            bytes.get(again);
            if (!state.equals(read(again))) {
                throw new AssertionError("reads differently when written again: " + state);
            }
        }
    }

    /// Also checks that remembering another response, or the same one, changes no result.
    private static InterfaceState read(byte[] stream) {
        InterfaceState state = read(stream, new ParsedPeers());
        ParsedPeers previous = new ParsedPeers();
        var _ = read(Arrays.copyOfRange(stream, stream.length / 2, stream.length), previous);
        assertEquals(state, read(stream, previous));
        assertEquals(state, read(stream, previous));
        return state;
    }

    private static InterfaceState read(byte[] stream, ParsedPeers previous) {
        try (UapiInput input = new UapiInput(new ByteArrayInputStream(stream))) {
            return UapiStateCodec.read(input, "get fuzz", previous);
        } catch (IOException _) { // the exception that a client throws for an invalid response
            return null;
        }
    }
}
