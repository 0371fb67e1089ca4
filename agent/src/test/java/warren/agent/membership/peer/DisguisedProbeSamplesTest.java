// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.WireSamples;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.paths.DisguisedProbe;
import warren.paths.ProbeLengths;
import warren.wireguard.X25519;

/// Reads the disguised probes that the last release wrote.
final class DisguisedProbeSamplesTest {
    @ParameterizedTest
    @ValueSource(ints = {ProbeLengths.HANDSHAKE, ProbeLengths.DATA})
    void probesKeepTheirLayout(int size) throws IOException {
        PrivateKey sender = new PrivateKey(HexFormat.of().parseHex("11".repeat(32)));
        PrivateKey receiver = new PrivateKey(HexFormat.of().parseHex("22".repeat(32)));
        X25519 curve = new X25519();
        ProbeKey key = ProbeKey.derive(sender, curve.publicKey(sender), curve.publicKey(receiver));
        Endpoint seen = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);
        ProbeKey peerKey =
                ProbeKey.derive(receiver, curve.publicKey(receiver), curve.publicKey(sender));
        for (Probe probe : List.of(new Probe(size, 7, null), new Probe(size, 7, seen))) {
            String name = probe.seen() == null ? "probe-request-" : "probe-reply-";
            byte[] sample = WireSamples.read("82335dca", name + size);
            assertEquals(probe, Probe.read(DisguisedProbe.head(sample), peerKey));
            assertArrayEquals(sample, DisguisedProbe.seal(probe, key));
        }
    }
}
