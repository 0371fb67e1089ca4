// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import java.io.IOException;
import java.nio.file.Path;

/// A state file could not be written. The message includes the remedy.
public final class SaveException extends IOException {
    private static final long serialVersionUID = 1;

    public static final String REMEDY = "free space in that directory, or make it writable";

    private final String observation;

    public SaveException(Path file, String reason, IOException cause) {
        this("cannot save " + file + ": " + reason, cause);
    }

    private SaveException(String observation, IOException cause) {
        super(observation + "; " + REMEDY, cause);
        this.observation = observation;
    }

    /// The message without the remedy.
    String observation() {
        return observation;
    }
}
