// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// The UDP ports of the agent's probe sockets. On the network, path probes and key notices share
/// the ports of the tunnel and the relay, which needs nftables payload rewriting. The WebSocket
/// process translates the ports itself, so it also works on kernels that refuse such rules.
///
/// @param tunnel the socket for probes at the tunnel's port; 0 if there is none
/// @param relay the socket for probes at the relay's port; 0 if there is none
/// @param magic the first four bytes of every probe and key notice
public record ProbePorts(int tunnel, int relay, int magic) {
    private static final ValueLayout.OfInt FIRST_BYTES =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    boolean isProbe(MemorySegment memory, int offset, int length) {
        return length >= Integer.BYTES && memory.get(FIRST_BYTES, offset) == magic;
    }
}
