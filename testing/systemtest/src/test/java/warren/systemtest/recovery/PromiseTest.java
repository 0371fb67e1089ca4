// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import warren.systemtest.Manual;
import warren.systemtest.Promise;

final class PromiseTest {
    @Test
    void eachFigureIsInTheManual() throws IOException {
        for (Promise promise : Promise.values()) {
            String page = Manual.read(Manual.page(promise.page));
            assertTrue(
                    page.replaceAll("\\s+", " ").contains(promise.quotation()),
                    promise.page + " does not say: " + promise.quotation());
            assertTrue(promise.isKeptBy(promise.seconds()), promise.label());
        }
    }

    @Test
    void onlyAnApproximateFigureIsRounded() {
        assertFalse(Promise.TUNNEL_KILLED.isKeptBy(2.01));
        assertTrue(Promise.CRASH_REBOOTED.isKeptBy(20.4));
        assertFalse(Promise.CRASH_REBOOTED.isKeptBy(20.6));
    }
}
