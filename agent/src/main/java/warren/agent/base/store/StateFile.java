// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.MalformedJsonException;

/// One file of a [StateDirectory], with its format. A missing file has the value `empty`, and
/// saving that value deletes the file. The owner chooses what damage means by how it loads the
/// file. Values must be immutable. Not thread-safe.
public final class StateFile<T> {
    private static final Logger LOG = System.getLogger(StateFile.class.getName());

    private final StateDirectory directory;
    private final String name;
    private final T empty;
    private final Function<byte[], T> parser;
    private final Function<T, byte[]> encoder;

    /// The value that was last read or written; null if the file may differ from that.
    private @Nullable T stored;

    private boolean failing;

    /// @param parser throws [IllegalArgumentException] for a damaged file, and quotes no key
    public StateFile(
            StateDirectory directory,
            String name,
            T empty,
            Function<byte[], T> parser,
            Function<T, byte[]> encoder) {
        this.directory = directory;
        this.name = name;
        this.empty = empty;
        this.parser = parser;
        this.encoder = encoder;
    }

    /// @throws IllegalArgumentException if the file is damaged
    public T load() throws IOException {
        byte[] file = directory.read(name);
        T value = file == null ? empty : parser.apply(file);
        stored = value;
        return value;
    }

    /// Takes a damaged file for an empty one, and leaves it alone until the value changes.
    public T loadUnlessDamaged() throws IOException {
        try {
            return load();
        } catch (IllegalArgumentException e) {
            return ignore(e);
        }
    }

    /// The same for a file that the node can do without, even if it cannot be read.
    public T loadOrEmpty() {
        try {
            return load();
        } catch (IOException | IllegalArgumentException e) {
            return ignore(e);
        }
    }

    private T ignore(Exception reason) {
        LOG.log(
                Level.WARNING,
                "ignoring {0} reason={1}",
                directory.path(name),
                reason.getMessage());
        stored = empty;
        return empty;
    }

    /// Whether the file is known to have this value.
    public boolean has(T value) {
        return value.equals(stored);
    }

    /// Writes the value, unless the file already has it.
    public void save(T value) throws IOException {
        if (has(value)) {
            return;
        }
        stored = null;
        if (value.equals(empty)) {
            directory.delete(name);
        } else {
            directory.write(name, encoder.apply(value));
        }
        stored = value;
    }

    /// Like [#save], for an owner that tries again later. Only the first failure is a warning,
    /// because `status` reports a directory that cannot be written.
    ///
    /// @return whether the file has the value
    @CanIgnoreReturnValue
    public boolean trySave(T value) {
        try {
            save(value);
            failing = false;
        } catch (IOException e) {
            LOG.log(
                    failing ? Level.DEBUG : Level.WARNING,
                    "{0} not saved reason={1}",
                    name,
                    e.getMessage());
            failing = true;
        }
        return !failing;
    }

    /// The parser of a JSON file.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public static <T> T parseJson(byte[] file, Function<JsonNode, T> reader) {
        try {
            return reader.apply(JsonMapper.shared().readTree(file));
        } catch (JacksonException e) {
            throw new IllegalArgumentException(MalformedJsonException.of(e).getMessage(), e);
        }
    }

    /// @throws IllegalArgumentException unless the field is a string
    public static String text(JsonNode tree, String field) {
        if (!tree.path(field).isString()) {
            throw new IllegalArgumentException(
                    "the field " + field + " is missing or not a string");
        }
        return tree.path(field).stringValue();
    }

    /// @throws IllegalArgumentException unless the node is a list
    public static Stream<JsonNode> elements(JsonNode list) {
        if (!list.isArray()) {
            throw new IllegalArgumentException("a list is missing or malformed");
        }
        return list.valueStream();
    }

    /// Like [#elements], for a field that may be absent.
    public static Stream<JsonNode> optionalElements(JsonNode tree, String field) {
        return tree.has(field) ? elements(tree.path(field)) : Stream.empty();
    }

    /// The parser of a text file whose lines each have a key, a space and a value.
    public static <K, V> Map<K, V> parseLines(
            byte[] file, Function<String, K> key, Function<String, V> value) {
        Map<K, V> entries = new HashMap<>();
        for (String line : new String(file, US_ASCII).lines().toList()) {
            int space = line.indexOf(' ');
            entries.put(
                    key.apply(line.substring(0, Math.max(space, 0))),
                    value.apply(line.substring(space + 1)));
        }
        return entries;
    }

    /// The inverse of [#parseLines].
    public static <K> byte[] encodeLines(Map<K, ?> entries, Function<K, String> key) {
        return entries.entrySet().stream()
                .map(it -> key.apply(it.getKey()) + " " + it.getValue() + "\n")
                .collect(Collectors.joining())
                .getBytes(US_ASCII);
    }
}
