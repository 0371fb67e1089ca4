// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Identity;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.StateFiles;

/// Edits real format 1 files and corrects their checksums. The result must be rejected with an
/// [IllegalArgumentException], or convert to files that read back.
final class Format1FuzzTest {
    private static final List<byte[]> FILES =
            Stream.of("records", "identity", "secrets", "evictions", "addresses")
                    .map(Format1FuzzTest::read)
                    .toList();
    private static final ClusterDescriptor CLUSTER = Format1.records(FILES.get(0)).cluster();
    private static final Identity SELF = Format1.identity(FILES.get(1));

    /// @param edits a file number, how many bytes to cut off, then pairs of offset and value
    @FuzzTest
    void format1File(byte[] edits) {
        WireReader in = new WireReader(edits);
        int which = in.u8() % FILES.size();
        byte[] file = edit(FILES.get(which), in);
        List<ClusterSecret> secrets;
        List<Format1.Evicted> evicted;
        try {
            switch (which) {
                case 0 -> Format1.records(file);
                case 1 -> Format1.identity(file);
                case 4 -> Format1.addresses(file, CLUSTER.network(), SELF.id());
                default -> {}
            }
            secrets = Format1.secrets(which == 2 ? file : FILES.get(2), CLUSTER.id());
            evicted = Format1.evictions(which == 3 ? file : FILES.get(3));
        } catch (IllegalArgumentException e) {
            assertNotNull(e.getMessage());
            return;
        }
        var converted = SecretConversion.convert(secrets, evicted, SELF, CLUSTER.id());
        assertEquals(converted, StateFiles.parseSecrets(StateFiles.secrets(converted)));
    }

    private static byte[] edit(byte[] file, WireReader edits) {
        byte[] covered = Arrays.copyOf(file, Math.max(1, file.length - 8 - edits.u8()));
        while (edits.remaining() >= 3) {
            covered[edits.u16() % covered.length] = (byte) edits.u8();
        }
        return new WireWriter()
                .put(covered)
                .put(LabelledHash.of(8, "warren state file", covered))
                .toBytes();
    }

    private static byte[] read(String name) {
        try {
            return Files.readAllBytes(StateSamples.path("4000774/b").resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
