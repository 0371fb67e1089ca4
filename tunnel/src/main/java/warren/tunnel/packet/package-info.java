// SPDX-License-Identifier: Apache-2.0

/// Inner IP packets in the buffers of the packet loops. If the kernel offloads segmentation, it
/// delivers many packets of a flow as one: `Segmenter` splits them before they are sent, and
/// `Coalescer` coalesces received packets of a flow before they are written. Works on memory alone,
/// without descriptors, and allocates nothing per packet.
@NullMarked
package warren.tunnel.packet;

import org.jspecify.annotations.NullMarked;
