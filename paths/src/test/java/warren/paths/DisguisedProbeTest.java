// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.wireguard.X25519;

class DisguisedProbeTest {
    private static final Endpoint SEEN = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);

    private final ProbeKey sender = key(1, 2);
    private final ProbeKey receiver = key(2, 1);

    private static ProbeKey key(int own, int peer) {
        X25519 curve = new X25519();
        return ProbeKey.derive(
                privateKey(own),
                curve.publicKey(privateKey(own)),
                curve.publicKey(privateKey(peer)));
    }

    private static PrivateKey privateKey(int filler) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) filler);
        return new PrivateKey(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "148, false, 1, 148",
        "148, true, 2, 92",
        "1232, false, 4, 1232",
        "1232, true, 4, 1232"
    })
    void hasTheTypeAndLengthOfAWireguardMessage(int size, boolean reply, int type, int length) {
        Probe probe = new Probe(size, 7, reply ? SEEN : null);
        byte[] datagram = DisguisedProbe.seal(probe, sender);
        assertEquals(length, datagram.length);
        assertEquals(type, ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN).getInt());
        assertEquals(probe, Probe.read(DisguisedProbe.head(datagram), receiver));
    }

    /// Otherwise the reply would be longer than the request.
    @ParameterizedTest
    @ValueSource(ints = {0, 61, 92, 148, 1231})
    void aTruncatedRequestIsIgnored(int length) {
        byte[] datagram = DisguisedProbe.seal(new Probe(1232, 7, null), sender);
        assertNull(DisguisedProbe.head(Arrays.copyOf(datagram, length)));
    }
}
