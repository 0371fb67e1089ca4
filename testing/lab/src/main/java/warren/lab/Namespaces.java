// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Path;
import warren.linux.namespace.NetworkNamespace;

/// Opens sockets inside other network namespaces.
public final class Namespaces {
    private Namespaces() {}

    public static <T> T inside(Path netns, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
            return namespace.run(work);
        }
    }

    /// In a namespace from [WarrenNode#container].
    public static <T> T inside(
            WarrenNode node, String container, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        return inside(node.machine().file("/run/netns/" + container), work);
    }
}
