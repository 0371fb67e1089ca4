// SPDX-License-Identifier: Apache-2.0

/// Configures and supervises the WebSocket process, on entry points and on nodes without UDP. See
/// `docs/adr/0029-websocket.md`.
@NullMarked
package warren.agent.membership.websocket;

import org.jspecify.annotations.NullMarked;
