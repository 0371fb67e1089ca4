// SPDX-License-Identifier: Apache-2.0

/// The process behind `warren websocket`, and the client that the agent uses to join.
///
/// ```text
/// tunnel -- LoopbackPort -- DatagramStream ==== DatagramStream -- LoopbackPort -- tunnel, relay
///           EntryClient, Dialer                 Listener, JoinForwarder ------- join port
/// ```
@NullMarked
package warren.websocket;

import org.jspecify.annotations.NullMarked;
