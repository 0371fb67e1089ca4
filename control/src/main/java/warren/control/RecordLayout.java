// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.json.Inline;

/// What [Json] needs to know about a record class. The JDK computes this anew for each query, which
/// would take most of the time for a list of a thousand records. Thread-safe.
final class RecordLayout {
    private static final ClassValue<RecordLayout> LAYOUTS =
            new ClassValue<>() {
                @Override
                protected RecordLayout computeValue(Class<?> type) {
                    return new RecordLayout(type);
                }
            };

    /// One component of the record.
    static final class Field {
        final String name;
        final Type type;

        /// See [Inline].
        final boolean inline;

        private final RecordComponent component;
        private final Method accessor;

        /// Computed on first use, because reading type annotations slows down a command's start.
        private volatile @Nullable Boolean nullable;

        private Field(RecordComponent component) {
            this.component = component;
            this.name = component.getName();
            this.type = component.getGenericType();
            this.inline = component.isAnnotationPresent(Inline.class);
            this.accessor = component.getAccessor();
        }

        Class<?> rawType() {
            return component.getType();
        }

        boolean isNullable() {
            Boolean known = nullable;
            if (known == null) {
                known = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
                nullable = known;
            }
            return known;
        }

        @Nullable Object get(Record message) {
            try {
                return accessor.invoke(message);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(e);
            }
        }
    }

    final List<Field> fields;
    private final Constructor<?> constructor;

    private RecordLayout(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Field[] all = new Field[components.length];
        Class<?>[] types = new Class<?>[components.length];
        for (int i = 0; i < components.length; i++) {
            all[i] = new Field(components[i]);
            types[i] = components[i].getType();
        }
        this.fields = List.of(all);
        try {
            this.constructor = type.getDeclaredConstructor(types);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every record has a canonical constructor", e);
        }
    }

    static RecordLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    /// @param values one for each of the [#fields]
    Object create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
