// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.Map;
import warren.control.Placement;

/// A running container, with the container whose network namespace it uses. Immutable.
///
/// @param owner the container itself, unless it is a sidecar
record RunningContainer(DockerContainer container, String ownerId, DockerContainer owner) {
    /// @param containers by ID
    static RunningContainer of(
            String id, DockerContainer container, Map<String, DockerContainer> containers) {
        String ownerId = id;
        DockerContainer owner = container;
        DockerContainer next = containers.get(owner.sidecarOf());
        while (next != null
                && next.state().running()
                && !next.state().started().isAfter(owner.state().started())) {
            ownerId = owner.sidecarOf();
            owner = next;
            next = containers.get(owner.sidecarOf());
        }
        return new RunningContainer(container, ownerId, owner);
    }

    Placement.Kind kind() {
        if (owner.networkMode().equals("host")) {
            return Placement.Kind.HOST;
        }
        return container.sidecarOf().isEmpty() || isOrphaned()
                ? Placement.Kind.OTHER
                : Placement.Kind.SIDECAR;
    }

    Placement placement() {
        return new Placement(
                kind(),
                kind() == Placement.Kind.SIDECAR ? owner.name() : null,
                state(),
                container.name(),
                null);
    }

    private Placement.State state() {
        if (container.state().paused()) {
            return Placement.State.PAUSED;
        }
        if (isOrphaned()) {
            return Placement.State.ORPHANED;
        }
        return hasNetworkingOff() ? Placement.State.NETWORKING_OFF : Placement.State.RUNNING;
    }

    /// After its main container stops or restarts, a sidecar is left in the old namespace.
    boolean isOrphaned() {
        return !owner.sidecarOf().isEmpty();
    }

    /// Docker refuses to connect a container with `network_mode: none` to a network.
    boolean hasNetworkingOff() {
        return owner.networkMode().equals("none");
    }
}
