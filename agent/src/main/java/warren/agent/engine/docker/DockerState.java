// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.Readiness;

/// The part of a container's state that events change. Immutable.
///
/// @param health `starting`, `healthy`, `unhealthy`, or `none` without a health check
/// @param started when this run of the container began
record DockerState(boolean running, boolean paused, String health, Instant started) {
    static DockerState parse(JsonNode state) {
        return new DockerState(
                // Docker also sets `Running` while it waits to restart a container.
                state.path("Running").booleanValue(false)
                        && !state.path("Restarting").booleanValue(false),
                state.path("Paused").booleanValue(false),
                state.at("/Health/Status").stringValue("none"),
                time(state.path("StartedAt").stringValue("")));
    }

    /// The start of 1970 if the text is not a time.
    static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }

    DockerState after(String action) {
        return switch (action) {
            case "health_status: healthy" -> new DockerState(running, paused, "healthy", started);
            case "health_status: unhealthy" ->
                    new DockerState(running, paused, "unhealthy", started);
            case "pause" -> new DockerState(running, true, health, started);
            // Docker marks a paused container as unhealthy until its next check, without an event.
            case "unpause" ->
                    new DockerState(
                            running, false, health.equals("none") ? health : "unhealthy", started);
            case "die" -> new DockerState(false, paused, health, started);
            default -> this;
        };
    }

    boolean hasHealthCheck() {
        return !health.equals("none");
    }

    boolean isHealthy() {
        return !health.equals("unhealthy");
    }

    /// Docker's state does not show that a container is stopping.
    Readiness readiness() {
        if (paused) {
            return Readiness.PAUSED;
        }
        if (health.equals("starting")) {
            return Readiness.STARTING;
        }
        return isHealthy() ? Readiness.READY : Readiness.UNHEALTHY;
    }
}
