// SPDX-License-Identifier: Apache-2.0

/// `warren demo`: a small cluster on one machine, made of network namespaces and the real programs.
///
/// Every node has a network namespace, and a mount namespace in which the agent's four directories
/// are private. A bridge in another namespace is the LAN between the nodes. The demo runs the
/// commands that an operator would run. Its checks are reproducible: it captures that LAN before
/// and while Warren runs, and classifies the packets with tcpdump. The machine's own network is not
/// touched. Everything that the demo creates is removed, however the demo ends.
@NullMarked
package warren.cli.demo;

import org.jspecify.annotations.NullMarked;
