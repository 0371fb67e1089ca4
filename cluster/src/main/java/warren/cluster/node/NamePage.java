// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// A page of the names that a node gives to its containers, with the bytes it signed. Each
/// page has a sequence number of its own, so that only a changed page must be signed and sent
/// again. Immutable.
///
/// ```
/// version = 1 | node id (10) | page (1) | sequence (varint) | names … | signature (64)
/// name:  length (1) | name | IPv4 address (4)
/// ```
///
/// Parsing does not check the signature: [#isSignedBy] does. Nor does it check whether the node
/// owns the addresses, since that depends on the claims of all nodes: the DNS server must check it.
public final class NamePage {
    /// The longest page in bytes: with its headers, such a page just fits a gossip datagram.
    public static final int MAX_LENGTH = 1032;

    /// The most pages of a node. They have room for 400 names of the greatest length, and for 1300
    /// of 20 letters.
    public static final int MAX_PAGES = 32;

    private static final byte[] SIGNED = "warren name page 1\0".getBytes(US_ASCII);

    private static final int VERSION = 1;

    /// The bytes available for names on a page, assuming the longest encoding of the
    /// sequence number.
    private static final int ROOM =
            MAX_LENGTH - 1 - NodeId.LENGTH - 1 - 9 - IdentityKey.SIGNATURE_LENGTH;

    private final byte[] bytes;
    private final NodeId node;
    private final int number;
    private final long sequence;
    private final int size;

    private NamePage(byte[] bytes, NodeId node, int number, long sequence, int size) {
        this.bytes = bytes;
        this.node = node;
        this.number = number;
        this.sequence = sequence;
        this.size = size;
    }

    /// Signs a page for one cluster.
    ///
    /// @throws IllegalArgumentException if the names do not fit
    public static NamePage sign(
            int number,
            long sequence,
            List<NamedAddress> names,
            Identity identity,
            ClusterId cluster) {
        if (number < 0 || number >= MAX_PAGES || !fit(names)) {
            throw new IllegalArgumentException(
                    "page " + number + " cannot hold " + names.size() + " names");
        }
        NodeId node = identity.key().id();
        WireWriter body = new WireWriter().u8(VERSION).put(node).u8(number).varint(sequence);
        for (NamedAddress each : names) {
            body.u8(each.name().length()).put(each.name().getBytes(US_ASCII));
            body.put(each.address().toBytes());
        }
        byte[] signature = identity.sign(signed(cluster, body.toBytes()));
        return new NamePage(body.put(signature).toBytes(), node, number, sequence, names.size());
    }

    /// Whether a page has room for these names.
    public static boolean fit(List<NamedAddress> names) {
        return names.stream().mapToInt(each -> 1 + each.name().length() + 4).sum() <= ROOM;
    }

    /// Reads a page without checking its signature.
    ///
    /// @param bytes copied
    /// @return null if the bytes are not a page
    public static @Nullable NamePage parse(byte[] bytes) {
        if (bytes.length > MAX_LENGTH || bytes.length < IdentityKey.SIGNATURE_LENGTH) {
            return null;
        }
        WireReader in = new WireReader(bytes, 0, bytes.length - IdentityKey.SIGNATURE_LENGTH);
        int version = in.u8();
        NodeId node = in.id();
        int number = in.u8();
        long sequence = in.varint();
        int size = readNames(in).size();
        boolean valid = in.isDone() && version == VERSION && number < MAX_PAGES;
        return valid ? new NamePage(bytes.clone(), node, number, sequence, size) : null;
    }

    private static List<NamedAddress> readNames(WireReader in) {
        List<NamedAddress> names = new ArrayList<>();
        while (in.remaining() > 0 && !in.failed()) {
            String name = new String(in.take(in.u8()), US_ASCII);
            IpAddress address = IpAddress.v4(in.u32());
            if (NamedAddress.isName(name)) {
                names.add(new NamedAddress(name, address));
            } else {
                in.fail();
            }
        }
        return names;
    }

    /// Whether this identity signed the page for this cluster. Takes half a millisecond.
    public boolean isSignedBy(IdentityKey identity, ClusterId cluster) {
        int end = bytes.length - IdentityKey.SIGNATURE_LENGTH;
        return identity.id().equals(node)
                && identity.verify(
                        signed(cluster, Arrays.copyOf(bytes, end)),
                        Arrays.copyOfRange(bytes, end, bytes.length));
    }

    public NodeId node() {
        return node;
    }

    public int number() {
        return number;
    }

    /// The page's version. Of two pages with the same node and page number, the larger sequence
    /// number wins.
    public long sequence() {
        return sequence;
    }

    /// The number of signed bytes.
    public int length() {
        return bytes.length;
    }

    /// The number of names.
    public int size() {
        return size;
    }

    /// Decodes the names at each call, because they take up to twenty times the page's memory.
    public List<NamedAddress> names() {
        int start = 1 + NodeId.LENGTH + 1 + WireWriter.varintLength(sequence);
        return readNames(new WireReader(bytes, start, bytes.length - IdentityKey.SIGNATURE_LENGTH));
    }

    /// The signed bytes; a copy.
    public byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public String toString() {
        return node + "/" + number + " #" + sequence + " " + names();
    }

    private static byte[] signed(ClusterId cluster, byte[] body) {
        return new WireWriter().put(SIGNED).put(cluster.toBytes()).put(body).toBytes();
    }
}
