// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import warren.lab.LabException;

/// Paces traffic and polling.
public final class Pause {
    private Pause() {}

    public static void of(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException("interrupted", e);
        }
    }
}
