// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Locale;
import java.util.stream.Stream;

/// Whether a container should get new requests, best first.
public enum Readiness {
    /// Healthy, or without a health check.
    READY,
    /// The health check has not passed yet.
    STARTING,
    UNHEALTHY,
    PAUSED,
    /// The container has received its stop signal.
    STOPPING;

    public boolean isLeaving() {
        return this == PAUSED || this == STOPPING;
    }

    /// The word in the API and in state files.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// A word that is missing, or that a later release wrote, gives `otherwise`.
    static Readiness parse(String label, Readiness otherwise) {
        return Stream.of(values())
                .filter(it -> it.label().equals(label))
                .findFirst()
                .orElse(otherwise);
    }
}
