// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds the [Metric] constants of all classes of the agent.
public final class DeclaredMetrics {
    private DeclaredMetrics() {}

    public static List<Metric> all() throws IOException, ReflectiveOperationException {
        Path sources = Path.of("src/main/java");
        List<Metric> metrics = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file :
                    files.filter(it -> it.getFileName().toString().matches("[A-Z].*[.]java"))
                            .toList()) {
                String name =
                        sources.relativize(file).toString().replace(".java", "").replace('/', '.');
                for (Field field :
                        Class.forName(name, false, Metric.class.getClassLoader())
                                .getDeclaredFields()) {
                    if (field.getType() == Metric.class) {
                        field.setAccessible(true);
                        metrics.add((Metric) field.get(null));
                    }
                }
            }
        }
        return metrics;
    }
}
