// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    /// One component of the record, or a [Derived] method.
    static final class Field {
        final String name;
        final Type type;

        /// See [Inline].
        final boolean inline;

        /// Null for a derived field, which is never read.
        private final @Nullable RecordComponent component;

        private final Method accessor;

        /// Computed on first use, because reading type annotations slows down a command's start.
        private volatile @Nullable Boolean nullable;

        private Field(Method accessor, @Nullable RecordComponent component) {
            this.component = component;
            this.name = accessor.getName();
            this.type = accessor.getGenericReturnType();
            this.inline = component != null && component.isAnnotationPresent(Inline.class);
            this.accessor = accessor;
        }

        Class<?> rawType() {
            return accessor.getReturnType();
        }

        boolean isNullable() {
            Boolean known = nullable;
            if (known == null) {
                known =
                        Objects.requireNonNull(component)
                                .getAnnotatedType()
                                .isAnnotationPresent(Nullable.class);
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

    /// The components.
    final List<Field> fields;

    /// The components and the derived fields.
    final List<Field> written;

    private final Constructor<?> constructor;

    private RecordLayout(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Field[] all = new Field[components.length];
        Class<?>[] types = new Class<?>[components.length];
        for (int i = 0; i < components.length; i++) {
            all[i] = new Field(components[i].getAccessor(), components[i]);
            types[i] = components[i].getType();
        }
        this.fields = List.of(all);
        this.written = new ArrayList<>(fields);
        SortedMap<Integer, Field> derived = new TreeMap<>();
        for (Method method : type.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Derived.class)) {
                derived.put(method.getAnnotation(Derived.class).value(), new Field(method, null));
            }
        }
        derived.forEach(written::add);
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
