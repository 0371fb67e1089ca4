// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The state directories that earlier commits wrote; see `state/README.md` in the resources.
public final class StateSamples {
    private static final Path ROOT = Path.of("src/test/resources/state");

    private StateSamples() {}

    /// @param sample such as `4000774/a`
    public static Path path(String sample) {
        return ROOT.resolve(sample);
    }

    /// What that commit's `warren status --json` printed at this JSON pointer.
    public static JsonNode status(String sample, String pointer) {
        return JsonMapper.shared().readTree(path(sample + "-status.json")).requiredAt(pointer);
    }

    public static String id(String sample) {
        return status(sample, "/node/id").stringValue();
    }

    public static NodeFiles copy(String sample, Path target) throws IOException {
        for (String name : contents(path(sample)).keySet()) {
            Files.createDirectories(target.resolve(name).getParent());
            Files.write(target.resolve(name), Files.readAllBytes(path(sample).resolve(name)));
        }
        return new NodeFiles(StateDirectory.open(target));
    }

    /// Every file below a directory, in hexadecimal, by relative path.
    public static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                contents.put(
                        directory.relativize(file).toString(),
                        HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
