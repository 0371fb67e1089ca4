// SPDX-License-Identifier: Apache-2.0
package warren.cluster.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.IpPrefix;

/// The file that lists each [PendingPeer], after the ID of their cluster.
public final class PendingPeersFile {
    private static final int KIND = 'p';
    private static final String WHAT = "pending peers file";

    private PendingPeersFile() {}

    public static byte[] encode(ClusterId cluster, List<PendingPeer> peers) {
        WireWriter out = new WireWriter().put(cluster.toBytes());
        for (PendingPeer peer : peers) {
            out.put(peer.identity().toBytes());
            writeText(out, peer.name());
            writeList(out, peer.joinAddresses());
            writeList(out, peer.claims());
            out.u8(peer.vouched() ? 1 : 0);
        }
        return StateFiles.seal(KIND, out);
    }

    /// Returns nothing for another cluster's file, which an older release's `leave` left behind.
    ///
    /// @throws IllegalArgumentException if the file is damaged
    public static List<PendingPeer> parse(ClusterId cluster, byte[] file) {
        WireReader in = StateFiles.open(KIND, file, WHAT);
        if (!ClusterId.of(in.take(ClusterId.LENGTH)).equals(cluster)) {
            return List.of();
        }
        List<PendingPeer> peers = new ArrayList<>();
        while (in.remaining() > 0) {
            peers.add(
                    new PendingPeer(
                            new IdentityKey(in.take(IdentityKey.LENGTH)),
                            readText(in),
                            readList(in, text -> HostPort.parse(text, 0)),
                            readList(in, IpPrefix::parse),
                            in.u8() == 1));
        }
        if (in.failed()) {
            throw StateFiles.damaged(WHAT);
        }
        return peers;
    }

    private static void writeList(WireWriter out, List<?> values) {
        out.u8(values.size());
        values.forEach(value -> writeText(out, value.toString()));
    }

    private static void writeText(WireWriter out, String text) {
        out.u16(text.length()).put(text.getBytes(US_ASCII));
    }

    private static <T> List<T> readList(WireReader in, Function<String, T> parser) {
        List<T> values = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            values.add(parser.apply(readText(in)));
        }
        return values;
    }

    private static String readText(WireReader in) {
        return new String(in.take(in.u16()), US_ASCII);
    }
}
