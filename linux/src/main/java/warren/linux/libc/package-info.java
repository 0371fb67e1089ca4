// SPDX-License-Identifier: Apache-2.0

/// The C library through the foreign function interface. No other package links native code.
///
/// Every binding returns what the kernel does: a result of zero or more, or `-errno`. It neither
/// throws nor allocates, so the packet path may call it; `Outcome.check` turns errors into
/// exceptions. If a signal interrupts a call, it is retried here, so no caller sees `EINTR`. The
/// exceptions are `poll`, which then returns 0, and `close`, which is never retried; their
/// documentation says why.
///
/// The package is not exported: callers of this module use the types of its other packages.
@NullMarked
package warren.linux.libc;

import org.jspecify.annotations.NullMarked;
