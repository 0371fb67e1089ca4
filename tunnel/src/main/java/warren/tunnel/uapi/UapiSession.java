// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.util.List;
import warren.net.InterfaceState;
import warren.net.KeyChange;

/// One connection to the UAPI socket: reads a request and answers it, until the client disconnects.
/// A response is complete before its first byte is sent, so a client that does not read blocks only
/// its own thread. Confined to that thread.
record UapiSession(ByteChannel channel, UapiTarget target) {

    void run() throws IOException {
        try (UapiRequestParser parser = new UapiRequestParser(Channels.newInputStream(channel))) {
            boolean more = true;
            while (more) {
                more =
                        switch (parser.next()) {
                            case UapiRequest.Set(List<UapiLine> lines) -> set(lines);
                            case UapiRequest.Rotate(KeyChange change) -> rotate(change);
                            case UapiRequest.Refused refused -> {
                                answer(refused.errno());
                                yield !refused.last();
                            }
                            case UapiRequest.Simple simple ->
                                    switch (simple) {
                                        case GET -> get();
                                        case COUNTERS -> counters();
                                        case HANG_UP -> false;
                                    };
                        };
            }
        }
    }

    private boolean set(List<UapiLine> lines) throws IOException {
        try {
            answer(target.apply(lines));
        } finally {
            UapiRequestParser.destroy(lines);
        }
        return true;
    }

    private boolean rotate(KeyChange change) throws IOException {
        try {
            answer(target.rotate(change));
        } finally {
            if (change.privateKey() != null) {
                change.privateKey().destroy();
            }
        }
        return true;
    }

    private boolean get() throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            InterfaceState state = target.state();
            UapiStateCodec.write(state, out);
            state.destroy();
            out.line(UapiKey.ERRNO, 0);
            out.end();
            send(out);
        }
        return true;
    }

    private boolean counters() throws IOException {
        TunnelCounters counters = target.counters();
        if (counters == null) {
            return false;
        }
        try (UapiOutput out = new UapiOutput()) {
            counters.write(out);
            send(out);
        }
        return true;
    }

    /// Sends the error number as a negative one, which `wireguard-go` does too and `wg` expects.
    private void answer(int errno) throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            out.line(UapiKey.ERRNO, Integer.toString(-errno));
            out.end();
            send(out);
        }
    }

    private void send(UapiOutput out) throws IOException {
        ByteBuffer bytes = out.bytes();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }
}
