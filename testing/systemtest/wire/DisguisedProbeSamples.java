// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static warren.agent.AgentSamples.print;

import java.util.HexFormat;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.paths.DisguisedProbe;
import warren.paths.ProbeLengths;
import warren.wireguard.X25519;

/// A request and a reply in each disguise.
public final class DisguisedProbeSamples {
    public static void printAll() {
        PrivateKey sender = new PrivateKey(HexFormat.of().parseHex("11".repeat(32)));
        PrivateKey receiver = new PrivateKey(HexFormat.of().parseHex("22".repeat(32)));
        X25519 curve = new X25519();
        ProbeKey key = ProbeKey.derive(sender, curve.publicKey(sender), curve.publicKey(receiver));
        Endpoint seen = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);
        for (int size : new int[] {ProbeLengths.HANDSHAKE, ProbeLengths.DATA}) {
            print("probe-request-" + size, DisguisedProbe.seal(new Probe(size, 7, null), key));
            print("probe-reply-" + size, DisguisedProbe.seal(new Probe(size, 7, seen), key));
        }
    }
}
