// SPDX-License-Identifier: Apache-2.0
package warren.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CurveChoiceTest {
    @TempDir Path run;
    private int loads;

    private void startAgent(boolean libraryWorks) throws IOException {
        CurveChoice.choose(
                run,
                () -> {
                    loads++;
                    return libraryWorks;
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachStartTriesALibraryThatHasNotCrashed(boolean libraryWorks) throws IOException {
        startAgent(libraryWorks);
        startAgent(libraryWorks);

        assertEquals(2, loads);
    }

    @Test
    void aCrashDisablesTheLibraryUntilTheMarkerIsDeleted() throws IOException {
        assertThrows(
                InternalError.class,
                () ->
                        CurveChoice.choose(
                                run,
                                () -> {
                                    throw new InternalError("SIGSEGV");
                                }));

        startAgent(true);
        startAgent(true);
        assertEquals(0, loads);

        Files.delete(run.resolve(CurveChoice.MARKER));
        startAgent(true);
        assertEquals(1, loads);
    }
}
