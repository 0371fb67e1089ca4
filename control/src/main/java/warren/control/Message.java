// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// A request or a response of the agent's API: an immutable record. Its components are the fields
/// of a JSON object, in the order that `docs/reference/api.md` gives.
public interface Message {
    /// This record as UTF-8 JSON.
    default byte[] json() {
        return Json.write(this);
    }

    /// This record as JSON text, the form that `--json` prints.
    default String jsonText() {
        return new String(json(), StandardCharsets.UTF_8);
    }

    /// Several records as one JSON array.
    static byte[] json(List<? extends Message> messages) {
        return Json.write(messages);
    }

    /// Several records as the text of one JSON array.
    static String jsonText(List<? extends Message> messages) {
        return new String(json(messages), StandardCharsets.UTF_8);
    }

    /// Reads a record. A field may be missing where its component is nullable, a list or a boolean.
    static <T extends Message> T read(Class<T> type, byte[] json) throws MalformedJsonException {
        return Json.read(type, json);
    }

    static <T extends Message> List<T> readList(Class<T> type, byte[] json)
            throws MalformedJsonException {
        return Json.readList(type, json);
    }
}
