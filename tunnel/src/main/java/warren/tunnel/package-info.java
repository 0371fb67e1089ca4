// SPDX-License-Identifier: Apache-2.0

/// The process behind `warren wireguard`: its command line, its log, the flags of its JVM, and the
/// training run for its cache. It chooses a cipher, starts one [warren.tunnel.userspace] and waits
/// until it stops. The agent starts such processes and controls them through [warren.tunnel.uapi].
@NullMarked
package warren.tunnel;

import org.jspecify.annotations.NullMarked;
