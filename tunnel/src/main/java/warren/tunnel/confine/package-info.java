// SPDX-License-Identifier: Apache-2.0

/// How the tunnels, the relay and the WebSocket process give up root.
@NullMarked
package warren.tunnel.confine;

import org.jspecify.annotations.NullMarked;
