// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.Writer;
import tools.jackson.core.JsonParser;
import warren.agent.naming.discovery.Description;

/// Reads a JSON string of any size in bounded memory.
final class BoundedText extends Writer {
    /// A truncated text is thus too long for any description.
    private static final int LIMIT = Description.MAX_BYTES + 1;

    private final StringBuilder text = new StringBuilder();

    private BoundedText() {}

    /// Consumes the parser's current string, and returns at most its first [#LIMIT] characters.
    static String read(JsonParser json) {
        BoundedText start = new BoundedText();
        json.readString(start);
        return start.text.toString();
    }

    @Override
    public void write(char[] characters, int offset, int length) {
        text.append(characters, offset, Math.min(length, LIMIT - text.length()));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
