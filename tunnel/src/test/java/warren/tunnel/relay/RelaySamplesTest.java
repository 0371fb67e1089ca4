// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads the files that earlier releases wrote. `testing/systemtest/wire-samples` creates the
/// samples.
final class RelaySamplesTest {
    @ParameterizedTest
    @ValueSource(strings = "82335dca")
    void membersAndSessionsSurviveAnUpgrade(String release) throws IOException {
        Path directory = Path.of("src/test/resources/wire", release);
        Members members =
                Members.parse(Files.readAllLines(directory.resolve("members")), Members.NONE);
        assertEquals(250, members.mbit);
        assertEquals(
                List.of("192.0.2.7:4242", "[2001:db8::7]:51820"),
                members.all.stream().map(member -> member.endpoint.toString()).toList());
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(directory.resolve("indices.gz")))) {
            MemorySegment table = MemorySegment.ofArray(in.readAllBytes());
            assertEquals(Indices.SIZE, table.byteSize());
            assertEquals(
                    members.all.get(1).id, new Indices(table).owner(members.all.get(0), 42, 1001));
        }
    }
}
