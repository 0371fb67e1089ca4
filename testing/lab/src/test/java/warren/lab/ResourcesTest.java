// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResourcesTest {
    @Test
    void closesEveryResourceAndReportsEveryFailure() {
        Exception first = new IOException("the cgroup is busy");
        Exception second = new IllegalStateException("still running");
        List<String> closed = new ArrayList<>();
        List<AutoCloseable> resources =
                List.of(
                        failing(first),
                        () -> closed.add("a"),
                        failing(second),
                        () -> closed.add("b"));

        LabException failure =
                assertThrows(LabException.class, () -> Resources.closeAll(resources));

        assertEquals(List.of("a", "b"), closed);
        assertEquals(first, failure.getCause());
        assertEquals(List.of(second), List.of(failure.getSuppressed()));
    }

    private static AutoCloseable failing(Exception failure) {
        return () -> {
            throw failure;
        };
    }
}
