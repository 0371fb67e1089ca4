// SPDX-License-Identifier: Apache-2.0
package warren.lab.runner;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// - `list DIRECTORY...` prints a line for each test method in these directories of classes. Its
///   fields are the class, the method, the tags and JUnit's unique ID, separated by tabs.
/// - `run DIRECTORY` runs the tests in the directory's `tests.tsv`, which holds such lines, and
///   writes `results.tsv` beside it. The last line is `complete`, unless the JVM exited early.
public final class TestRunner {
    private TestRunner() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments[0].equals("list")) {
            Set<Path> roots = Stream.of(arguments).skip(1).map(Path::of).collect(toSet());
            list(DiscoverySelectors.selectClasspathRoots(roots)).forEach(System.out::println);
            return;
        }
        int status = 1;
        try (var results = new PrintStream(arguments[1] + "/results.tsv", StandardCharsets.UTF_8)) {
            run(Files.readAllLines(Path.of(arguments[1], "tests.tsv")), results);
            status = 0;
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace(System.out);
        }
        System.exit(status); // a test may have left a thread running
    }

    static List<String> list(List<? extends DiscoverySelector> selectors) {
        TestPlan plan = LauncherFactory.create().discover(request(selectors));
        List<TestIdentifier> classes = new ArrayList<>();
        plan.getRoots().forEach(engine -> classes.addAll(plan.getChildren(engine)));
        classes.sort(Comparator.comparing(TestIdentifier::getLegacyReportingName));
        List<String> lines = new ArrayList<>();
        for (TestIdentifier type : classes) {
            String name = type.getLegacyReportingName();
            Stream.concat(Stream.of(type), plan.getDescendants(type).stream())
                    .filter(test -> plan.getChildren(test).isEmpty())
                    .forEach(test -> lines.add(name + "\t" + fields(test)));
        }
        return lines;
    }

    /// JUnit finds the methods of a parameterized class only when it runs the class. Such a class
    /// is therefore listed as one test without a method, and only the tags on the class count.
    private static String fields(TestIdentifier test) {
        String method =
                test.getSource().orElse(null) instanceof MethodSource it ? it.getMethodName() : "";
        String tags = test.getTags().stream().map(TestTag::getName).collect(joining(","));
        return String.join("\t", method, tags, test.getUniqueId());
    }

    static void run(List<String> tests, PrintStream results) {
        var selectors =
                tests.stream()
                        .map(line -> DiscoverySelectors.selectUniqueId(line.split("\t", -1)[3]))
                        .toList();
        var launcher = LauncherFactory.create();
        TestPlan plan = launcher.discover(request(selectors));
        launcher.execute(plan, new ResultRecorder(plan, results));
        results.println("complete");
    }

    /// JUnit would only warn about a test that it ignores, such as a private method.
    private static LauncherDiscoveryRequest request(List<? extends DiscoverySelector> selectors) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selectors)
                .configurationParameter(
                        "junit.platform.discovery.issue.severity.critical", "WARNING")
                .configurationParameter("junit.platform.discovery.issue.failure.phase", "discovery")
                .build();
    }
}
