// SPDX-License-Identifier: Apache-2.0
package warren.cluster.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkEntry.Tombstone;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.store.StateFiles;

/// Network entries in datagrams and on disk.
///
/// ```
/// 1 | length (2) | version (8) | subnet (1) | internal (1) | name
/// 2 | length (2) | version (8) | name, or NETWORK/NAME of a rule
/// 3 | length (2) | version (8) | node id (10) | subnets (8)
/// 4 | length (2) | version (8) | NETWORK/NAME, a space, and the rule
/// ```
public final class NetworkCodec {
    private static final int DEFINITION = 1;
    private static final int TOMBSTONE = 2;
    private static final int RESERVATION = 3;
    private static final int RULE = 4;
    private static final int FILE_KIND = 'w';
    private static final String FILE = "networks file";

    private NetworkCodec() {}

    public static byte[] encode(NetworkEntry entry) {
        WireWriter body = new WireWriter().u64(entry.version());
        return switch (entry) {
            case Definition it ->
                    field(
                            DEFINITION,
                            body.u8(it.subnet())
                                    .u8(it.internal() ? 1 : 0)
                                    .put(it.name().getBytes(US_ASCII)));
            case Tombstone it -> field(TOMBSTONE, body.put(it.key().getBytes(US_ASCII)));
            case Reservation it -> field(RESERVATION, body.put(it.node()).u64(it.subnets()));
            case Rule it -> field(RULE, body.put((it.key() + " " + it.allow()).getBytes(US_ASCII)));
        };
    }

    private static byte[] field(int kind, WireWriter body) {
        return new WireWriter().field(kind, body.toBytes()).toBytes();
    }

    /// Reads to the end, skipping unknown and invalid entries. `in` fails if an entry is truncated.
    public static List<NetworkEntry> read(WireReader in) {
        List<NetworkEntry> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            int kind = in.u8();
            WireReader body = in.slice(in.u16());
            long version = body.u64();
            NetworkEntry entry =
                    switch (kind) {
                        case DEFINITION -> definition(version, body);
                        case TOMBSTONE -> tombstone(version, body);
                        case RESERVATION -> new Reservation(body.id(), version, body.u64());
                        case RULE -> rule(version, body);
                        default -> null;
                    };
            if (entry != null && body.isDone()) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private static @Nullable Definition definition(long version, WireReader in) {
        int subnet = in.u8();
        int internal = in.u8();
        String name = new String(in.take(in.remaining()), US_ASCII);
        boolean valid =
                subnet >= 1
                        && subnet <= NetworkEntry.SUBNETS
                        && internal <= 1
                        && NetworkEntry.isName(name);
        return valid ? new Definition(name, version, subnet, internal == 1) : null;
    }

    private static @Nullable Tombstone tombstone(long version, WireReader in) {
        String name = new String(in.take(in.remaining()), US_ASCII);
        return NetworkEntry.isName(name) || Rule.isKey(name) ? new Tombstone(name, version) : null;
    }

    private static @Nullable NetworkEntry rule(long version, WireReader in) {
        String[] parts = new String(in.take(in.remaining()), US_ASCII).split(" ", 2);
        return parts.length == 2 && Rule.isValid(parts[0], parts[1])
                ? Rule.change(parts[0], version, parts[1])
                : null;
    }

    public static byte[] toFile(List<? extends NetworkEntry> entries) {
        WireWriter body = new WireWriter();
        entries.forEach(entry -> body.put(encode(entry)));
        return StateFiles.seal(FILE_KIND, body);
    }

    /// @throws IllegalArgumentException if the file is damaged
    public static List<NetworkEntry> parseFile(byte[] file) {
        WireReader in = StateFiles.open(FILE_KIND, file, FILE);
        List<NetworkEntry> entries = read(in);
        if (in.failed()) {
            throw StateFiles.damaged(FILE);
        }
        return entries;
    }
}
