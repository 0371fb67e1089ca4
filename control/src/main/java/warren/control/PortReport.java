// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// What a node knows about a connection to one of its containers, or to itself.
///
/// @param rule whether an access rule or the setting `serve` admits the connection
/// @param admittedPort a TCP port to try instead of a ping that the rule refuses; otherwise null
/// @param listener the address of the socket that listens on the port; null if none is known
/// @param closed why no socket accepts the connection; null if a socket does, or if that is unknown
/// @param overloaded why connections time out; null unless an accept queue is known to be full
public record PortReport(
        @Inline CheckResponse rule,
        boolean admitsPing,
        @Nullable Integer admittedPort,
        @Nullable String listener,
        @Nullable Diagnosis closed,
        @Nullable Diagnosis overloaded)
        implements Message {}
