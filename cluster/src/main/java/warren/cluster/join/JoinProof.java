// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.US_ASCII;

import warren.cluster.node.WireWriter;

/// The text that each side of a join signs with its identity: its role and the hash of the whole
/// handshake. So a proof is worthless in any other session, and for the other side.
final class JoinProof {
    private JoinProof() {}

    static byte[] message(String role, byte[] handshakeHash) {
        return new WireWriter().put(role.getBytes(US_ASCII)).u8(0).put(handshakeHash).toBytes();
    }
}
