// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/// The samples in a release's `agent.tsv`, which `testing/systemtest/wire-samples` creates.
public final class WireSamples {
    private WireSamples() {}

    public static byte[] read(String release, String name) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/wire", release, "agent.tsv")).stream()
                .filter(line -> line.startsWith(name + "\t"))
                .map(line -> Base64.getDecoder().decode(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(release + " has no sample " + name));
    }
}
