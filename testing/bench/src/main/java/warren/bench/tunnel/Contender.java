// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.nio.file.Path;
import java.util.Optional;
import warren.lab.Machine;

/// Anything that carries IP packets between two machines.
interface Contender {
    String name();

    /// The exact version, for the report.
    String version();

    /// Starts both ends and returns once they are configured. Their `eth0` are already connected.
    ///
    /// @param family the IP version of the addresses, outside and inside
    /// @param logs a folder for the programs' output
    Tunnel open(Machine left, Machine right, Family family, Path logs);

    /// An open tunnel. It stops with its machines.
    ///
    /// @param target the address of the right end inside the tunnel, which the left end can reach
    /// @param ends the processes that carry the packets; empty if only the kernel does
    record Tunnel(String target, Optional<Ends> ends) {}

    /// @param left process id of the left end's program, as seen from this JVM
    /// @param right the same for the right end
    record Ends(long left, long right) {}
}
