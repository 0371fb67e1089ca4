// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.control.RecordLayout.Field;

/// Records as JSON: their components are the fields of an object, in the same order. Unknown fields
/// are ignored, so that a newer agent can send more to an older client.
///
/// This class uses only Jackson's streaming API, because setting up a mapper and its record
/// mapping would slow every command down.
final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /// The constant to which unrecognised enum values map, if the enum has it.
    private static final String UNKNOWN = "UNKNOWN";

    private Json() {}

    static byte[] write(Object message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(message, out);
        }
        return bytes.toByteArray();
    }

    private static void write(@Nullable Object value, JsonGenerator out) {
        switch (value) {
            case null -> out.writeNull();
            case String text -> out.writeString(text);
            case Boolean flag -> out.writeBoolean(flag);
            case Integer number -> out.writeNumber(number.intValue());
            case Long number -> out.writeNumber(number.longValue());
            case Enum<?> word -> out.writeString(word.name().toLowerCase(Locale.ROOT));
            case List<?> all -> {
                out.writeStartArray();
                for (Object each : all) {
                    write(each, out);
                }
                out.writeEndArray();
            }
            case Record message -> {
                out.writeStartObject();
                writeFields(message, out);
                out.writeEndObject();
            }
            default -> throw new IllegalArgumentException("no JSON for " + value.getClass());
        }
    }

    private static void writeFields(Record message, JsonGenerator out) {
        for (Field field : RecordLayout.of(message.getClass()).written) {
            Object value = field.get(message);
            if (!field.inline) {
                out.writeName(field.name);
                write(value, out);
            } else if (value != null) {
                writeFields((Record) value, out);
            }
        }
    }

    static <T> T read(Class<T> type, byte[] json) throws MalformedJsonException {
        return record(type, parse(json));
    }

    static <T> List<T> readList(Class<T> type, byte[] json) throws MalformedJsonException {
        JsonNode array = parse(json);
        if (!array.isArray()) {
            throw new MalformedJsonException("not a JSON array");
        }
        List<T> all = new ArrayList<>(array.size());
        for (JsonNode each : array) {
            all.add(record(type, each));
        }
        return List.copyOf(all);
    }

    static JsonNode parse(byte[] json) throws MalformedJsonException {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            JsonNode root = in.nextToken() == null ? NODES.missingNode() : tree(in);
            if (in.nextToken() != null) {
                throw new StreamReadException(in, "trailing token", in.currentTokenLocation());
            }
            return root;
        } catch (JacksonException e) {
            throw MalformedJsonException.of(e);
        }
    }

    /// Reads the value that starts at the current token. The parser limits the depth.
    private static JsonNode tree(JsonParser in) {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    object.set(name, tree(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    array.add(tree(in));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.stringNode(in.getString());
            case VALUE_NUMBER_INT -> NODES.numberNode(in.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(in.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    private static <T> T record(Class<T> type, JsonNode object) throws MalformedJsonException {
        if (!object.isObject()) {
            throw new MalformedJsonException("not a JSON object");
        }
        RecordLayout layout = RecordLayout.of(type);
        @Nullable Object[] values = new @Nullable Object[layout.fields.size()];
        for (int i = 0; i < values.length; i++) {
            Field field = layout.fields.get(i);
            values[i] = field(field, field.inline ? object : object.get(field.name));
        }
        return type.cast(layout.create(values));
    }

    /// Lists, booleans and `@Nullable` fields may be missing.
    private static @Nullable Object field(Field field, @Nullable JsonNode node)
            throws MalformedJsonException {
        if (node != null && !node.isNull()) {
            Object value = value(field.type, node, field.name);
            if (value == null) {
                throw malformed(field.name, "is not " + kind(field.type));
            }
            return value;
        }
        if (field.rawType() == List.class && !field.isNullable()) {
            return List.of();
        }
        if (field.rawType() == boolean.class) {
            return false;
        }
        if (!field.isNullable()) {
            throw malformed(field.name, "is missing");
        }
        return null;
    }

    private static MalformedJsonException malformed(String field, String problem) {
        return new MalformedJsonException("field " + field + " " + problem);
    }

    /// Null if `node` has another type.
    private static @Nullable Object value(Type type, JsonNode node, String field)
            throws MalformedJsonException {
        if (type instanceof ParameterizedType list) {
            return node.isArray() ? list(list.getActualTypeArguments()[0], node, field) : null;
        }
        Class<?> plain = (Class<?>) type;
        if (plain == String.class) {
            return node.isString() ? node.stringValue() : null;
        }
        if (Record.class.isAssignableFrom(plain)) {
            return record(plain, node);
        }
        if (plain == boolean.class || plain == Boolean.class) {
            return node.isBoolean() ? node.booleanValue() : null;
        }
        if (plain == int.class || plain == Integer.class) {
            return node.isIntegralNumber() && node.canConvertToInt() ? node.intValue() : null;
        }
        if (plain == long.class || plain == Long.class) {
            return node.isIntegralNumber() && node.canConvertToLong() ? node.longValue() : null;
        }
        return node.isString() ? constant(plain, node.stringValue()) : null;
    }

    private static List<Object> list(Type type, JsonNode array, String field)
            throws MalformedJsonException {
        List<Object> all = new ArrayList<>(array.size());
        for (JsonNode each : array) {
            Object value = value(type, each, field);
            if (value == null) {
                String kind = kind(type).replaceFirst("an? ", "");
                throw malformed(field, "must contain only " + kind + "s");
            }
            all.add(value);
        }
        return all;
    }

    private static @Nullable Object constant(Class<?> type, String word) {
        Enum<?> unknown = null;
        for (Object each : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) each;
            if (constant.name().equalsIgnoreCase(word)) {
                return constant;
            }
            unknown = constant.name().equals(UNKNOWN) ? constant : unknown;
        }
        return unknown;
    }

    private static String kind(Type type) {
        if (type == String.class) {
            return "a string";
        }
        if (type instanceof ParameterizedType) {
            return "an array";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "a boolean";
        }
        return ((Class<?>) type).isEnum() ? "a known word" : "a whole number";
    }
}
