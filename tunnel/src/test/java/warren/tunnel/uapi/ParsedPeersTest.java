// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

final class ParsedPeersTest {
    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);
    private final ParsedPeers previous = new ParsedPeers();

    /// Mostly 0, so that consecutive responses differ in few lines.
    private int rarely() {
        return random.nextInt(6) == 0 ? 1 + random.nextInt(2) : 0;
    }

    private static byte[] key(int number) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) number);
        return key;
    }

    private PeerState peer(int number) {
        List<IpPrefix> allowed =
                IntStream.range(rarely(), 2 + rarely())
                        .mapToObj(i -> IpPrefix.parse("10." + number + "." + i + ".0/24"))
                        .toList();
        return new PeerState(
                new PublicKey(key(number)),
                new PresharedKey(key(0xab + rarely())),
                rarely() > 0 ? null : Endpoint.of(IpAddress.v4(1 + rarely()), 51820),
                rarely() > 0 ? null : Instant.ofEpochSecond(9 + rarely(), 7 + rarely()),
                100 + rarely(),
                200 + rarely(),
                25 + rarely(),
                allowed);
    }

    private List<PeerState> poll(List<PeerState> peers) throws IOException {
        try (UapiOutput out = new UapiOutput()) {
            UapiStateCodec.write(new InterfaceState(null, 1, 0, peers), out);
            out.text("errno=0\n\n");
            var stream = new ByteArrayInputStream(out.bytes().array(), 0, out.bytes().limit());
            return UapiStateCodec.read(new UapiInput(stream), "get test", previous).peers();
        }
    }

    /// The responses are longer than the reader's buffer.
    @Test
    void everyChangeBetweenTwoResponsesIsSeen() throws IOException {
        for (int round = 0; round < 100; round++) {
            List<PeerState> peers =
                    IntStream.range(0, 60).filter(_ -> rarely() == 0).mapToObj(this::peer).toList();
            assertEquals(peers, poll(peers), "seed " + seed + ", round " + round);
        }
    }

    @Test
    void anUnchangedPeerIsNotParsedAgainAndARemovedOneIsForgotten() throws IOException {
        PeerState peer = peer(1);
        poll(List.of(peer));
        ParsedPeers.Entry entry = previous.get(peer.publicKey());

        poll(List.of(peer));
        assertSame(entry, previous.get(peer.publicKey()));

        poll(List.of(peer(2)));
        assertNull(previous.get(peer.publicKey()));
    }

    @Test
    void noPresharedKeyIsKept() throws IOException {
        PeerState peer = peer(1);

        poll(List.of(peer));

        ParsedPeers.Entry entry = previous.get(peer.publicKey());
        assertTrue(entry.state().presharedKey().isZero());
        assertFalse(
                new String(entry.text(), US_ASCII)
                        .contains(HexFormat.of().formatHex(peer.presharedKey().toBytes())));
    }
}
