// SPDX-License-Identifier: Apache-2.0
package warren.linux.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.linux.libc.NamespaceCalls;
import warren.linux.namespace.NetworkNamespace;

/// Creates and removes network namespaces for tests.
public final class Namespaces {
    private Namespaces() {}

    /// Creates a namespace without a path. It disappears once it is closed and no process is in it.
    public static NetworkNamespace createUnnamed() throws IOException {
        try (NetworkNamespace own = NetworkNamespace.current()) {
            return own.run(
                    () -> {
                        NamespaceCalls.unshare();
                        return NetworkNamespace.current();
                    });
        }
    }

    /// Creates a namespace and binds it to `path`, as `ip netns add` does.
    public static NetworkNamespace create(Path path) throws IOException {
        try (NetworkNamespace made = createUnnamed()) {
            NamespaceCalls.bind(Path.of("/proc/self/fd/" + made.fd()), Files.createFile(path));
            return NetworkNamespace.open(path);
        }
    }

    /// Unbinds and deletes the path, if it exists. The namespace lasts as long as it is open.
    public static void remove(Path path) throws IOException {
        NamespaceCalls.unbind(path);
        Files.deleteIfExists(path);
    }
}
