// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.nio.file.Path;

/// The options of the command line. Immutable.
///
/// @param nodes how many nodes
/// @param docker whether each node runs its containers with its own Docker daemon
/// @param keep whether to leave them running until told to stop
/// @param json whether to print the result as JSON; the narration then goes to stderr
/// @param launcher the installed `warren`
public record DemoOptions(int nodes, boolean docker, boolean keep, boolean json, Path launcher) {
    public static final int MIN_NODES = 2;

    /// Each node runs two JVMs. More do not fit on an ordinary machine.
    public static final int MAX_NODES = 20;
}
