// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.ParsedFile;

/// Parses one file again only if its lines have changed, because each `status` checks the file and
/// a large file is slow to parse. Thread-safe.
final class LastParse implements ConfigCheck.Parser {
    private List<String> lines = List.of();
    private @Nullable ParsedFile result;

    @Override
    public synchronized ParsedFile parse(String name, List<String> next) throws IOException {
        if (result == null || !next.equals(lines)) {
            result = ParsedFile.parse(name, next);
            lines = next;
        }
        return result;
    }
}
