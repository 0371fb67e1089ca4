// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

class ProbeTest {
    private static final PrivateKey A = secret(1);
    private static final PrivateKey B = secret(2);
    private static final PrivateKey C = secret(3);

    private final ProbeKey ab = key(A, B);
    private final ProbeKey ba = key(B, A);

    private static PrivateKey secret(int seed) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) seed);
        return new PrivateKey(bytes);
    }

    static ProbeKey key(PrivateKey own, PrivateKey peer) {
        X25519 curve = new X25519();
        return Objects.requireNonNull(
                ProbeKey.derive(own, curve.publicKey(own), curve.publicKey(peer)));
    }

    @ParameterizedTest
    @ValueSource(ints = {Probe.LENGTH, 1472, 8952, 65_507})
    void requestIsPaddedToItsSize(int size) {
        Probe request = new Probe(size, 1L << 40, null);
        byte[] datagram = request.seal(ab);
        assertEquals(size, datagram.length);
        assertEquals(ba.peerTag(), Probe.tag(datagram));
        assertEquals(request, Probe.open(datagram, ba));
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
    void replyIsSmallAndCarriesTheObservedEndpoint(String address) {
        Probe reply = new Probe(1472, 7, Endpoint.of(IpAddress.parse(address), 51820));
        byte[] datagram = reply.seal(ba);
        assertEquals(Probe.LENGTH, datagram.length);
        assertEquals(reply, Probe.open(datagram, ab));
    }

    @Test
    void reflectedProbeIsRejected() {
        byte[] datagram = new Probe(100, 7, null).seal(ab);
        assertNull(Probe.open(datagram, ab));
    }

    @Test
    void thirdNodeCannotForgeAProbe() {
        byte[] datagram = new Probe(100, 7, null).seal(key(C, B));
        assertNull(Probe.open(datagram, ba));
        assertNotNull(Probe.open(datagram, key(B, C)));
    }

    @Test
    void aChangedByteOrLengthIsNoticed() {
        byte[] datagram = new Probe(Probe.LENGTH, 7, null).seal(ab);
        for (int at = 0; at < datagram.length; at++) {
            datagram[at] ^= 1;
            assertNull(Probe.open(datagram, ba), "byte " + at);
            datagram[at] ^= 1;
        }
        assertNull(Probe.open(Arrays.copyOf(datagram, datagram.length - 1), ba));
        assertNull(Probe.open(Arrays.copyOf(datagram, datagram.length + 1), ba));
    }

    @Test
    void smallOrderKeyIsRejected() {
        X25519 curve = new X25519();
        assertNull(ProbeKey.derive(A, curve.publicKey(A), new PublicKey(new byte[32])));
    }
}
