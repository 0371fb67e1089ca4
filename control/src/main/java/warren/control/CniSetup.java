// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to `warren cni`.
///
/// @param name what container runtimes call the overlay network
/// @param file the network configuration that they read
/// @param missing third-party plugins that were left out because they are not installed
/// @param edited whether the administrator has changed the file, so that it was kept
/// @param defaultFile the configuration that containerd and CRI-O use by default; null after
///     `disable`, and from an agent of version 0.3.0
public record CniSetup(
        String name,
        String file,
        List<String> missing,
        boolean edited,
        @Nullable String defaultFile)
        implements Message {
    public CniSetup {
        missing = List.copyOf(missing);
    }
}
