// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Prints the messages among the named classes as JSON, with every field set and every enum
/// constant used: class and JSON, separated by a tab.
final class ApiSamples {
    private static final int VARIANTS = 8;

    static void main(String[] classes) throws ReflectiveOperationException {
        Set<String> lines = new LinkedHashSet<>();
        for (String name : classes) {
            Class<?> type = Class.forName("warren.control." + name);
            if (type.isRecord() && Message.class.isAssignableFrom(type) && !isWrapper(type)) {
                for (int variant = 0; variant < VARIANTS; variant++) {
                    lines.add(name + "\t" + ((Message) value(type, name, variant)).jsonText());
                }
            }
        }
        lines.forEach(IO::println);
    }

    /// A record such as `Outcome` adds fields to any other message, which has its own samples.
    private static boolean isWrapper(Class<?> type) {
        return Stream.of(type.getRecordComponents()).anyMatch(it -> it.getType() == Message.class);
    }

    private static Object value(Type type, String field, int variant)
            throws ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            return List.of(value(list.getActualTypeArguments()[0], field, variant));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return plain.getEnumConstants()[variant % plain.getEnumConstants().length];
        }
        if (plain.isRecord()) {
            List<Object> values = new ArrayList<>();
            List<Class<?>> types = new ArrayList<>();
            for (RecordComponent component : plain.getRecordComponents()) {
                values.add(value(component.getGenericType(), component.getName(), variant));
                types.add(component.getType());
            }
            return plain.getConstructor(types.toArray(Class[]::new)).newInstance(values.toArray());
        }
        return switch (plain.getSimpleName()) {
            case "String" -> "sample-" + field;
            case "boolean", "Boolean" -> true;
            case "int", "Integer" -> field.length();
            case "long", "Long" -> (1L << 40) + field.length();
            default -> throw new IllegalArgumentException(plain.getName());
        };
    }
}
