// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// The state of this node's WebSocket connection to one entry point. [#next] is its only transition
/// function, and [EntryPoint] supplies its events. Immutable.
sealed interface EntryState {
    /// No connection is needed. Every entry point starts in this state.
    record Idle() implements EntryState {}

    /// A connection is needed, so the entry point's agent is tested over WebSocket.
    record Testing() implements EntryState {}

    /// A test has passed. The connection follows after [Timings#ENTRY_START].
    record Reachable(PathTime since) implements EntryState {}

    /// The WebSocket process keeps a connection, which is needed or carries traffic.
    record Connected(PathTime lastUse) implements EntryState {}

    /// The connection is unused, and stays open for [Timings#CONNECTION_LINGER].
    record Lingering(PathTime lastUse) implements EntryState {}

    /// Each run of the [PathFinder] causes the first of `USED`, `NEEDED` and `UNNEEDED` that holds.
    enum Event {
        /// The tunnel sends over the connection. After a restart of the agent, that needs no test.
        USED,
        /// UDP does not reach the entry point or its relay.
        NEEDED,
        UNNEEDED,
        TEST_PASSED
    }

    default EntryState next(Event event, PathTime now) {
        return switch (event) {
            case USED -> new Connected(now);
            case TEST_PASSED -> isConnected() ? this : new Reachable(now);
            case NEEDED ->
                    switch (this) {
                        case Idle _, Testing _ -> new Testing();
                        case Reachable(PathTime since) ->
                                now.since(since) < Timings.ENTRY_START ? this : new Connected(now);
                        case Connected _, Lingering _ -> new Connected(now);
                    };
            case UNNEEDED ->
                    switch (this) {
                        case Idle _, Testing _, Reachable _ -> new Idle();
                        case Connected(PathTime lastUse) -> new Lingering(lastUse);
                        case Lingering(PathTime lastUse) ->
                                now.since(lastUse) < Timings.CONNECTION_LINGER ? this : new Idle();
                    };
        };
    }

    default boolean isConnected() {
        return this instanceof Connected || this instanceof Lingering;
    }
}
