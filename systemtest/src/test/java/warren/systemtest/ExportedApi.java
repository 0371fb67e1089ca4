// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists the public types and members of the packages that a distribution exports to everyone.
final class ExportedApi {
    /// Starts the line that lists a record's components.
    static final String COMPONENTS = "record(";

    private ExportedApi() {}

    /// Prints the list for a `lib` directory.
    static void main(String[] arguments) throws IOException, ClassNotFoundException {
        of(Path.of(arguments[0]))
                .forEach(
                        (type, members) -> {
                            IO.println(type);
                            members.forEach(member -> IO.println(" " + member));
                        });
    }

    /// Members by type. Initialises no class.
    static Map<String, Set<String>> of(Path lib) throws IOException, ClassNotFoundException {
        Map<String, Set<String>> api = new TreeMap<>();
        for (ModuleReference module : ModuleFinder.of(lib).findAll()) {
            for (String name : exportedClasses(module)) {
                Class<?> type = Class.forName(name, false, ExportedApi.class.getClassLoader());
                if (isPublic(type)) {
                    api.put(name, members(type));
                }
            }
        }
        return api;
    }

    private static List<String> exportedClasses(ModuleReference module) throws IOException {
        List<String> packages =
                module.descriptor().exports().stream()
                        .filter(export -> !export.isQualified())
                        .map(ModuleDescriptor.Exports::source)
                        .toList();
        try (ModuleReader reader = module.open()) {
            return reader.list()
                    .filter(file -> file.startsWith("warren/") && file.endsWith(".class"))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .filter(name -> packages.contains(name.substring(0, name.lastIndexOf('.'))))
                    .toList();
        }
    }

    private static boolean isPublic(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
    }

    /// One line for a record, because a record pattern depends on the whole list and its order.
    private static Stream<String> components(Class<?> type) {
        if (!type.isRecord()) {
            return Stream.empty();
        }
        return Stream.of(
                Stream.of(type.getRecordComponents())
                        .map(each -> each.getGenericType().getTypeName() + " " + each.getName())
                        .collect(Collectors.joining(", ", COMPONENTS, ")")));
    }

    private static Set<String> members(Class<?> type) {
        return Stream.of(
                        components(type),
                        Stream.of(type.getInterfaces())
                                .filter(ExportedApi::isPublic)
                                .map(each -> "implements " + each.getName()),
                        Stream.of(type.getConstructors())
                                .map(
                                        each ->
                                                each.toGenericString()
                                                        .replace(type.getName() + "(", "new(")),
                        Stream.of(type.getFields()).map(Field::toGenericString),
                        Stream.of(type.getDeclaredMethods())
                                .filter(
                                        each ->
                                                Modifier.isPublic(each.getModifiers())
                                                        && !each.isSynthetic())
                                .filter(
                                        each ->
                                                !Set.of("equals", "hashCode", "toString")
                                                        .contains(each.getName()))
                                .map(Method::toGenericString))
                .flatMap(signatures -> signatures)
                .map(
                        signature ->
                                signature
                                        .replace(type.getName() + ".", "")
                                        .replaceAll(
                                                "\\b(public|final|synchronized|abstract|default) |java[.](lang|util)[.]",
                                                ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
