// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/// Writes `indices.gz` with one session between the `members` in the given directory.
final class IndicesSample {
    static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        List<Member> members =
                Members.parse(Files.readAllLines(directory.resolve("members")), Members.NONE).all;
        byte[] table = new byte[(int) Indices.SIZE];
        new Indices(MemorySegment.ofArray(table)).learn(members.get(0), 42, members.get(1), 1000);
        try (OutputStream out =
                new GZIPOutputStream(Files.newOutputStream(directory.resolve("indices.gz")))) {
            out.write(table);
        }
    }
}
