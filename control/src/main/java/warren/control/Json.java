// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.control.json.Inline;

/// Records as JSON: their components are the fields of an object, in the same order. Unknown fields
/// are ignored, so that a newer agent can send more to an older client.
///
/// Jackson's own record mapping would make a command take a third longer.
final class Json {
    private static final JsonMapper MAPPER = JsonMapper.shared();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /// The constant to which unrecognised enum values map, if the enum has it.
    private static final String UNKNOWN = "UNKNOWN";

    private Json() {}

    static byte[] write(Object message) {
        return MAPPER.writeValueAsBytes(tree(message));
    }

    private static JsonNode tree(@Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case String text -> NODES.stringNode(text);
            case Boolean flag -> NODES.booleanNode(flag);
            case Integer number -> NODES.numberNode(number);
            case Long number -> NODES.numberNode(number);
            case Enum<?> word -> NODES.stringNode(word.name().toLowerCase(Locale.ROOT));
            case List<?> all -> {
                ArrayNode array = NODES.arrayNode();
                all.forEach(each -> array.add(tree(each)));
                yield array;
            }
            case Record message -> object(message);
            default -> throw new IllegalArgumentException("no JSON for " + value.getClass());
        };
    }

    private static ObjectNode object(Record message) {
        ObjectNode object = NODES.objectNode();
        try {
            for (RecordComponent field : message.getClass().getRecordComponents()) {
                JsonNode value = tree(field.getAccessor().invoke(message));
                if (field.isAnnotationPresent(Inline.class)) {
                    object.setAll((ObjectNode) value);
                } else {
                    object.set(field.getName(), value);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
        return object;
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

    private static JsonNode parse(byte[] json) throws MalformedJsonException {
        try {
            return MAPPER.readTree(json);
        } catch (JacksonException e) {
            throw MalformedJsonException.of(e);
        }
    }

    private static <T> T record(Class<T> type, JsonNode object) throws MalformedJsonException {
        if (!object.isObject()) {
            throw new MalformedJsonException("not a JSON object");
        }
        RecordComponent[] fields = type.getRecordComponents();
        @Nullable Object[] values = new @Nullable Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            boolean inline = fields[i].isAnnotationPresent(Inline.class);
            values[i] = field(fields[i], inline ? object : object.get(fields[i].getName()));
        }
        try {
            Class<?>[] types =
                    Arrays.stream(fields).map(RecordComponent::getType).toArray(Class[]::new);
            Constructor<T> constructor = type.getDeclaredConstructor(types);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /// Lists, booleans and `@Nullable` fields may be missing.
    private static @Nullable Object field(RecordComponent field, @Nullable JsonNode node)
            throws MalformedJsonException {
        String name = "field " + field.getName();
        if (node != null && !node.isNull()) {
            Object value = value(field.getGenericType(), node, name);
            if (value == null) {
                throw new MalformedJsonException(name + " is not " + kind(field.getGenericType()));
            }
            return value;
        }
        if (field.getType() == List.class) {
            return List.of();
        }
        if (field.getType() == boolean.class) {
            return false;
        }
        if (!field.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
            throw new MalformedJsonException(name + " is missing");
        }
        return null;
    }

    /// Null if `node` has another type.
    private static @Nullable Object value(Type type, JsonNode node, String field)
            throws MalformedJsonException {
        if (type instanceof ParameterizedType list) {
            return node.isArray() ? list(list.getActualTypeArguments()[0], node, field) : null;
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return record(plain, node);
        }
        if (plain == boolean.class) {
            return node.isBoolean() ? node.booleanValue() : null;
        }
        if (plain == int.class || plain == Integer.class) {
            return node.isIntegralNumber() && node.canConvertToInt() ? node.intValue() : null;
        }
        if (plain == long.class || plain == Long.class) {
            return node.isIntegralNumber() && node.canConvertToLong() ? node.longValue() : null;
        }
        String text = node.isString() ? node.stringValue() : null;
        return text == null || plain == String.class ? text : constant(plain, text);
    }

    private static List<Object> list(Type type, JsonNode array, String field)
            throws MalformedJsonException {
        List<Object> all = new ArrayList<>(array.size());
        for (JsonNode each : array) {
            Object value = value(type, each, field);
            if (value == null) {
                String kind = kind(type).replaceFirst("an? ", "");
                throw new MalformedJsonException(field + " must contain only " + kind + "s");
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
        if (type == boolean.class) {
            return "a boolean";
        }
        return ((Class<?>) type).isEnum() ? "a known word" : "a whole number";
    }
}
