// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// The state of the VXLAN path to one peer. [#next] is its only transition function, and
/// [VxlanPath] supplies its events.
sealed interface VxlanState {
    /// Container traffic uses WireGuard. Every path starts in this state.
    record Closed() implements VxlanState {}

    /// Like [Closed], but the peer is retrying its own direction, so this node skips its backoff.
    /// Both directions must be open at once where a strict reverse path filter drops the pings
    /// otherwise.
    record Invited() implements VxlanState {}

    /// Container traffic uses VXLAN.
    record Open() implements VxlanState {}

    /// Like [Open], while a check runs.
    ///
    /// @param trial whether the path has failed before, and the check is therefore short
    record Checking(TunnelCheck check, boolean trial) implements VxlanState {}

    sealed interface Event {}

    enum Signal implements Event {
        /// The peer has probed this node's VXLAN port.
        PEER_PROBED,
        /// The peer's VXLAN port has answered enough probes in a row.
        PORT_ANSWERED,
        CHECK_PASSED,
        CHECK_FAILED
    }

    record CheckStarted(TunnelCheck check, boolean trial) implements Event {}

    default VxlanState next(Event event) {
        return switch (event) {
            case Signal.PEER_PROBED -> isOpen() ? this : new Invited();
            case Signal.PORT_ANSWERED -> isOpen() ? this : new Open();
            case CheckStarted started ->
                    this instanceof Open ? new Checking(started.check, started.trial) : this;
            case Signal.CHECK_PASSED -> this instanceof Checking ? new Open() : this;
            case Signal.CHECK_FAILED -> this instanceof Checking ? new Closed() : this;
        };
    }

    default boolean isOpen() {
        return this instanceof Open || this instanceof Checking;
    }
}
