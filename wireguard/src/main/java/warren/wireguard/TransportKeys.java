// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.util.Arrays;

/// The result of a finished handshake: one key for each direction. The code that creates the
/// keypair wipes it.
final class TransportKeys {
    final byte[] fromInitiator;
    final byte[] fromResponder;

    TransportKeys(byte[] fromInitiator, byte[] fromResponder) {
        this.fromInitiator = fromInitiator;
        this.fromResponder = fromResponder;
    }

    void wipe() {
        Arrays.fill(fromInitiator, (byte) 0);
        Arrays.fill(fromResponder, (byte) 0);
    }
}
