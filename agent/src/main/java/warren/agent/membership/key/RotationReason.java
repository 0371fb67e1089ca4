// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.time.Duration;
import java.util.Locale;

/// Why a key is replaced, in rising urgency.
enum RotationReason {
    SCHEDULE(Duration.ofDays(1)),
    REQUESTED(Duration.ofMinutes(1)),

    /// The clock went back, so peers reject the key's handshakes.
    CLOCK(Duration.ofSeconds(1));

    /// Limits the wait for confirmations, so that no peer can keep a key in use indefinitely.
    final Duration timeout;

    RotationReason(Duration timeout) {
        this.timeout = timeout;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
