// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The response to `warren cni`.
///
/// @param name what container runtimes call the overlay network
/// @param file the network configuration that they read
/// @param missing third-party plugins that were left out because they are not installed
public record CniSetup(String name, String file, List<String> missing) implements Message {
    public CniSetup {
        missing = List.copyOf(missing);
    }
}
