// SPDX-License-Identifier: Apache-2.0

/// UDP sockets for a packet loop: one system call sends or receives a batch, and the caller
/// controls the source address of every reply.
///
/// Addresses are numbers, so that a loop compares them without allocating: `bits` is 32 or 128, and
/// the address is the low `bits` bits of `high:low`, as in `10.0.0.1` = (32, 0, 0x0a000001). All
/// memory is allocated when a batch is created; receiving and sending allocate nothing.
@NullMarked
package warren.linux.udp;

import org.jspecify.annotations.NullMarked;
