// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.nio.file.Path;
import warren.net.port.FixedPorts;

/// What a relay is started with. Immutable.
///
/// @param port UDP port; 0 lets the kernel choose
/// @param directory has the file `members`, and gets the file `indices`
public record RelayOptions(int port, Path directory) {
    public static final int PORT = FixedPorts.RELAY;
    public static final Path DIRECTORY = Path.of("/run/warren/relay");

    /// The most it forwards if the file says nothing else, in 10⁶ bits a second.
    public static final int MBIT = 1000;
}
