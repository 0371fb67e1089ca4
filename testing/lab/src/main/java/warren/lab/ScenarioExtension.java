// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.opentest4j.TestAbortedException;

/// Implements [Scenario]. JUnit creates one instance per test class.
final class ScenarioExtension implements BeforeEachCallback, AfterEachCallback {
    private final Set<Method> started = new HashSet<>();
    private @Nullable String failed;

    @Override
    public void beforeEach(ExtensionContext context) {
        if (failed != null) {
            throw new LabException("not run, because " + failed + " failed");
        }
        Method selected = context.getRequiredTestMethod();
        for (Method step : stepsBefore(selected)) {
            if (started.add(step)) {
                context.getExecutableInvoker().invoke(step, context.getRequiredTestInstance());
            }
        }
        started.add(selected);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        boolean hasFailed =
                context.getExecutionException()
                        .filter(e -> !(e instanceof TestAbortedException))
                        .isPresent();
        if (failed == null && hasFailed) {
            failed = context.getRequiredTestMethod().getName();
        }
    }

    private static List<Method> stepsBefore(Method selected) {
        return findAnnotatedMethods(
                        selected.getDeclaringClass(), Test.class, HierarchyTraversalMode.TOP_DOWN)
                .stream()
                .filter(step -> order(step) < order(selected))
                .filter(step -> isLong(selected) || !isLong(step))
                .sorted(Comparator.comparingInt(ScenarioExtension::order))
                .toList();
    }

    private static int order(Method step) {
        Order order = step.getAnnotation(Order.class);
        return order == null ? Order.DEFAULT : order.value();
    }

    private static boolean isLong(Method step) {
        return findRepeatableAnnotations(step, Tag.class).stream()
                .anyMatch(tag -> tag.value().equals("long"));
    }
}
