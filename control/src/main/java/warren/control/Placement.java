// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;
import warren.control.text.NameText;

/// Describes a container that Warren's DNS does not know by the name that a user has given.
///
/// @param owner the container whose network a sidecar shares; null for other kinds
/// @param state null if the node has no such container
/// @param name the container's own name, because the request may have named an alias or a Compose
///     service
/// @param external whether a running container has external access through a Docker network; null
///     if that is unknown, or does not matter in its state
public record Placement(
        Kind kind,
        @Nullable String owner,
        @Nullable State state,
        @Nullable String name,
        @Nullable Boolean external)
        implements Message {
    public static final Placement NONE = new Placement(Kind.UNKNOWN, null, null, null, null);

    public Placement withExternal(boolean hasAccess) {
        return new Placement(kind, owner, state, name, hasAccess);
    }

    /// Whether the container has exited, for good or until Docker restarts it.
    public boolean hasExited() {
        return state == State.STOPPED || state == State.RESTARTING;
    }

    /// Whether this running container matches `wanted` only by its service or by an alias. A
    /// service of any Compose project on a node can be called `db`, for example.
    public boolean mayBeUnrelated(String wanted) {
        return !hasExited()
                && kind != Kind.SIDECAR
                && name != null
                && NameText.spellings(wanted).stream().noneMatch(name::equalsIgnoreCase);
    }

    /// Whose network namespace the container uses. With `UNKNOWN`, only the state says whether the
    /// node has such a container.
    public enum Kind {
        HOST,
        SIDECAR,
        OTHER,
        UNKNOWN
    }

    /// What may keep the container off the overlay network. The likeliest to matter comes first.
    public enum State {
        /// The container has exited, and Docker is waiting to start it again.
        RESTARTING,
        PAUSED,
        /// The container was on a Warren network when its node left a cluster.
        STRANDED,
        /// A sidecar whose main container has stopped or restarted.
        ORPHANED,
        /// The container or its owner has `network_mode: none`.
        NETWORKING_OFF,
        /// The container is attached, but without the name of its Compose service as an alias.
        ALIAS_MISSING,
        RUNNING,
        STOPPED,
        UNKNOWN
    }
}
