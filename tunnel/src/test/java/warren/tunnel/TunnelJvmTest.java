// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TunnelJvmTest {
    private static final Pattern COMMAND = Pattern.compile("-XX:CompileCommand=\\w+,(.+)::(.+)");

    static Stream<String> compileCommands() {
        return TunnelJvm.FLAGS.stream().filter(COMMAND.asMatchPredicate());
    }

    /// The JVM silently ignores a pattern that a rename or a new JDK has left without a match.
    @ParameterizedTest
    @MethodSource("compileCommands")
    void patternsMatchExistingCode(String flag) throws ClassNotFoundException {
        Matcher command = COMMAND.matcher(flag);
        assertTrue(command.matches());
        String type = command.group(1);
        String method = command.group(2);
        ClassLoader loader = TunnelJvm.class.getClassLoader();
        if (type.endsWith(".*")) {
            assertNotNull(loader.getResource(type.replace(".*", "").replace('.', '/') + "/"));
        } else {
            assertTrue(
                    Stream.of(Class.forName(type, false, loader).getDeclaredMethods())
                            .anyMatch(it -> method.equals("*") || method.equals(it.getName())));
        }
    }
}
