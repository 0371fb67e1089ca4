// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.StateFiles;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Parses the state files of commit 4000774. Every method throws [IllegalArgumentException] for a
/// damaged file.
final class Format1 {
    static final int VERSION = 1;

    private static final byte[] RECORD_LABEL = "warren node record 1\0".getBytes(US_ASCII);
    private static final int AGREEMENT_KEY_LENGTH = 32;

    private Format1() {}

    record Node(IdentityKey identity, NodeContent content) {}

    /// @param nodes including the local one, without those that left
    record Records(ClusterDescriptor cluster, List<Node> nodes) {}

    /// @param lastSecret the number of the newest secret when it was evicted
    record Evicted(NodeId id, String name, int lastSecret) {}

    static Identity identity(byte[] file) {
        return StateFiles.parseIdentity(reseal('i', file, "identity file"));
    }

    /// Returns the file in the current format.
    static byte[] addresses(byte[] file, OverlayNetwork network, NodeId self) {
        byte[] current = reseal('a', file, "addresses file");
        AddressPlan _ = AddressPlan.parse(current, network, self, new Random(0));
        return current;
    }

    /// Returns the secrets, newest first. The rotation statements that follow them are obsolete.
    static List<ClusterSecret> secrets(byte[] file, ClusterId cluster) {
        WireReader in = StateFiles.open('s', VERSION, file, "secret file");
        if (!ClusterId.of(in.take(ClusterId.LENGTH)).equals(cluster)) {
            throw new IllegalArgumentException("it belongs to another cluster");
        }
        List<ClusterSecret> secrets = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            secrets.add(new ClusterSecret(in.u32(), in.take(ClusterSecret.LENGTH)));
        }
        for (int i = 0; i < secrets.size() && in.remaining() > 0; i++) {
            in.slice(in.u16());
        }
        require(in.isDone() && !secrets.isEmpty(), "secret file");
        return secrets;
    }

    /// Each is `node ID | secret number | author | name | signature`.
    static List<Evicted> evictions(byte[] file) {
        WireReader in = StateFiles.open('e', VERSION, file, "evictions file");
        int count = in.u32();
        List<Evicted> all = new ArrayList<>();
        while (in.remaining() > 0) {
            WireReader entry = in.slice(in.u16());
            NodeId id = entry.id();
            int lastSecret = entry.u32();
            entry.slice(IdentityKey.LENGTH);
            int nameLength = entry.remaining() - IdentityKey.SIGNATURE_LENGTH;
            String name = new String(entry.take(nameLength), US_ASCII);
            require(NodeContent.isName(name), "evictions file");
            all.add(new Evicted(id, name, lastSecret));
        }
        require(in.isDone() && all.size() == count, "evictions file");
        return all;
    }

    static Records records(byte[] file) {
        WireReader in = StateFiles.open('r', VERSION, file, "records file");
        ClusterId id = ClusterId.of(in.take(ClusterId.LENGTH));
        int epoch = in.u32();
        IpPrefix prefix = new IpPrefix(IpAddress.of(in.take(4)), in.u8());
        String name = new String(in.take(in.u16()), UTF_8);
        int count = in.u32();
        require(count > 0 && count <= RecordJudge.MAX_RECORDS + 1, "records file");
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(node(in.take(in.u16()), id));
        }
        // The optional states and incarnations are obsolete: a record itself says if its node left.
        require(in.isDone() || in.remaining() == count * (1 + Integer.BYTES), "records file");
        nodes.removeIf(node -> node.content().leaving());
        return new Records(
                new ClusterDescriptor(id, name, new OverlayNetwork(prefix, true), epoch), nodes);
    }

    /// Record version 2 only added the agreement key, so its parser can read the fields.
    private static Node node(byte[] bytes, ClusterId cluster) {
        WireReader in = new WireReader(bytes);
        require(in.u8() == VERSION, "records file");
        WireWriter padded = new WireWriter().u8(2).put(in.take(IdentityKey.LENGTH));
        padded.put(new byte[AGREEMENT_KEY_LENGTH]).put(in.take(in.remaining()));
        if (!(NodeRecord.parse(padded.toBytes()) instanceof NodeRecord record)) {
            throw StateFiles.damaged("records file");
        }
        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        WireWriter signed =
                new WireWriter()
                        .put(RECORD_LABEL)
                        .put(cluster.toBytes())
                        .put(Arrays.copyOf(bytes, end));
        byte[] signature = Arrays.copyOfRange(bytes, end, bytes.length);
        require(record.identity().verify(signed.toBytes(), signature), "records file");
        return new Node(record.identity(), record.content());
    }

    private static byte[] reseal(int kind, byte[] file, String what) {
        WireReader in = StateFiles.open(kind, VERSION, file, what);
        return StateFiles.seal(kind, new WireWriter().put(in.take(in.remaining())));
    }

    private static void require(boolean valid, String what) {
        if (!valid) {
            throw StateFiles.damaged(what);
        }
    }
}
