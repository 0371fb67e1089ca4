// SPDX-License-Identifier: Apache-2.0
package warren.cluster.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.ParsedRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.WorkerSecret;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The files of `/var/lib/warren` that belong to the cluster, as bytes. The agent reads and writes
/// them (atomically, 0600).
///
/// ```
/// "warren" | kind (1) | version = 2 (1) | body | checksum (8)
/// ```
///
/// The checksum detects a disk's errors, not an attacker's changes: only root can write here.
public final class StateFiles {
    static final int IDENTITY = 'i';
    public static final int SECRETS = 's';
    private static final int WORKER_SECRETS = 'S';
    static final int RECORDS = 'r';
    public static final int ADDRESSES = 'a';

    private static final byte[] MAGIC = "warren".getBytes(US_ASCII);
    private static final int VERSION = 2;
    private static final int HEADER_LENGTH = MAGIC.length + 2;
    private static final int CHECKSUM_LENGTH = 8;

    private StateFiles() {}

    public static byte[] identity(Identity identity) {
        byte[] seed = identity.seed();
        try {
            return seal(IDENTITY, new WireWriter().put(seed));
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /// @throws IllegalArgumentException saying what is wrong with the file, without its content
    public static Identity parseIdentity(byte[] file) {
        WireReader in = open(IDENTITY, file, "identity file");
        byte[] seed = in.take(Identity.SEED_LENGTH);
        try {
            if (!in.isDone()) {
                throw damaged("identity file");
            }
            return Identity.ofSeed(seed);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /// Secrets and evictions share one file, so that an eviction is never saved without the secret
    /// generated with it.
    public static byte[] secrets(SecretsFile content) {
        WireWriter out = new WireWriter().put(content.cluster.toBytes());
        out.u8(content.epochs.size());
        content.epochs.forEach(epoch -> epoch.write(out));
        content.evictions.forEach(eviction -> eviction.write(out));
        // No release takes the secrets of a worker for those of an admin.
        return seal(
                content.epochs.getFirst().secret() instanceof WorkerSecret
                        ? WORKER_SECRETS
                        : SECRETS,
                out);
    }

    /// @param cluster the cluster that the secrets belong to
    /// @param epochs the secrets held, newest first
    /// @param evictions all evicted nodes
    public record SecretsFile(ClusterId cluster, List<Epoch> epochs, List<Eviction> evictions) {
        public SecretsFile {
            epochs = List.copyOf(epochs);
            evictions = List.copyOf(evictions);
        }

        public List<EpochSecret> secrets() {
            return epochs.stream().map(Epoch::secret).toList();
        }
    }

    /// @throws IllegalArgumentException saying what is wrong with the file, without its content
    public static SecretsFile parseSecrets(byte[] file) {
        boolean ofWorker = version(file) != 0 && file[MAGIC.length] == WORKER_SECRETS;
        WireReader in = open(ofWorker ? WORKER_SECRETS : SECRETS, file, "secret file");
        byte[] cluster = in.take(ClusterId.LENGTH);
        List<Epoch> epochs = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            Epoch epoch = ofWorker ? Epoch.readForWorker(in) : Epoch.read(in);
            if (epoch == null) {
                throw damaged("secret file");
            }
            epochs.add(epoch);
        }
        List<Eviction> evictions = new ArrayList<>();
        while (in.remaining() > 0) {
            evictions.add(Eviction.read(in));
        }
        if (!in.isDone() || epochs.isEmpty()) {
            throw damaged("secret file");
        }
        return new SecretsFile(ClusterId.of(cluster), epochs, evictions);
    }

    /// Writes all records, then the states of these nodes in the same order.
    public static byte[] records(ClusterDescriptor cluster, List<KnownNode> nodes) {
        byte[] name = cluster.name().getBytes(UTF_8);
        WireWriter out = new WireWriter();
        out.put(cluster.id().toBytes()).u32(cluster.epoch()).put(cluster.network().prefix());
        out.u16(name.length).put(name).u32(nodes.size());
        for (KnownNode node : nodes) {
            byte[] bytes = node.record().toBytes();
            out.u16(bytes.length).put(bytes);
        }
        for (KnownNode node : nodes) {
            out.u8(node.state().code()).u32(node.incarnation());
        }
        return seal(RECORDS, out);
    }

    /// The content of the records file. It includes this node's own record.
    public record Records(ClusterDescriptor cluster, List<KnownNode> nodes) {}

    /// Skips records that this version cannot read. Does not check signatures; [Gossip] does. If a
    /// file has no states, all nodes count as unheard.
    ///
    /// @throws IllegalArgumentException saying what is wrong with the file
    public static Records parseRecords(byte[] file) {
        WireReader in = open(RECORDS, file, "records file");
        byte[] id = in.take(ClusterId.LENGTH);
        int epoch = in.u32();
        byte[] address = in.take(4);
        int length = in.u8();
        String name = new String(in.take(in.u16()), UTF_8);
        int count = in.u32();
        if (in.failed() || length > 32 || count < 0 || count > RecordJudge.MAX_RECORDS + 1) {
            throw damaged("records file");
        }
        List<ParsedRecord> records = new ArrayList<>();
        for (int i = 0; i < count && !in.failed(); i++) {
            records.add(NodeRecord.parse(in.take(in.u16())));
        }
        List<KnownNode> nodes = in.remaining() == 0 ? unheard(records) : states(records, in);
        if (!in.isDone()) {
            throw damaged("records file");
        }
        OverlayNetwork network = new OverlayNetwork(new IpPrefix(IpAddress.of(address), length));
        return new Records(new ClusterDescriptor(ClusterId.of(id), name, network, epoch), nodes);
    }

    private static List<KnownNode> unheard(List<ParsedRecord> records) {
        List<KnownNode> nodes = new ArrayList<>();
        for (ParsedRecord parsed : records) {
            if (parsed instanceof NodeRecord record) {
                nodes.add(KnownNode.unheard(record));
            }
        }
        return nodes;
    }

    private static List<KnownNode> states(List<ParsedRecord> records, WireReader in) {
        List<KnownNode> nodes = new ArrayList<>();
        for (ParsedRecord parsed : records) {
            MemberState state = MemberState.of(in.u8());
            int incarnation = in.u32();
            if (parsed instanceof NodeRecord record) {
                nodes.add(
                        state == null || incarnation < 0
                                ? KnownNode.unheard(record)
                                : new KnownNode(record, state, incarnation));
            }
        }
        return nodes;
    }

    /// Returns a file's bytes: the header, `body` and the checksum. Wipes `body`.
    public static byte[] seal(int kind, WireWriter body) {
        // Few copies, because the names file can have 16 MiB.
        WireWriter out = new WireWriter(HEADER_LENGTH + body.length() + CHECKSUM_LENGTH);
        byte[] covered = out.put(MAGIC).u8(kind).u8(VERSION).put(body).toBytes();
        body.wipe();
        out.put(checksum(covered));
        Arrays.fill(covered, (byte) 0);
        byte[] file = out.toBytes();
        out.wipe();
        return file;
    }

    /// The format in a file's header; 0 if it has no header.
    public static int version(byte[] file) {
        return file.length >= HEADER_LENGTH
                        && Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                ? file[MAGIC.length + 1] & 0xff
                : 0;
    }

    /// Looks only at the header, because a later format may have another checksum.
    ///
    /// @throws NewerFormatException if a later release wrote the file
    public static void refuseNewer(byte[] file) {
        if (version(file) > VERSION) {
            throw new NewerFormatException(version(file), VERSION);
        }
    }

    public static WireReader open(int kind, byte[] file, String what) {
        return open(kind, VERSION, file, what);
    }

    /// Checks the header and checksum of a file in the given format, and returns its body.
    public static WireReader open(int kind, int version, byte[] file, String what) {
        refuseNewer(file);
        int end = file.length - CHECKSUM_LENGTH;
        if (end < HEADER_LENGTH
                || !Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                || file[MAGIC.length] != kind) {
            throw new IllegalArgumentException("not a Warren " + what);
        }
        if (version(file) != version) {
            throw new IllegalArgumentException(
                    "the " + what + " has format " + version(file) + " instead of " + version);
        }
        byte[] checksum = Arrays.copyOfRange(file, end, file.length);
        if (!MessageDigest.isEqual(checksum, checksum(Arrays.copyOf(file, end)))) {
            throw damaged(what);
        }
        return new WireReader(file, HEADER_LENGTH, end);
    }

    public static IllegalArgumentException damaged(String what) {
        return new IllegalArgumentException("the " + what + " is damaged");
    }

    private static byte[] checksum(byte[] covered) {
        return LabelledHash.of(CHECKSUM_LENGTH, "warren state file", covered);
    }
}
