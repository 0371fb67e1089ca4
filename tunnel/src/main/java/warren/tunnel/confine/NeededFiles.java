// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ResolvedModule;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;

/// Makes sure that a process can still read what it needs after it has changed its user. A JVM
/// opens its code only on first use, and Warren may be in a private home directory.
final class NeededFiles {
    /// Examples of the files that the JDK opens late, one from each of its directories.
    private static final List<String> JDK_FILES =
            List.of("lib/libnet.so", "conf/security/java.security");

    private static final List<Path> RESOLVER_FILES =
            List.of(Path.of("/etc/hosts"), Path.of("/etc/resolv.conf"));

    private static final String MOVE_JDK =
            "install Warren's package, or move the JDK to a public directory such as /opt";
    private static final String MAKE_PUBLIC = "make it readable for all users";

    private NeededFiles() {}

    /// @throws IOException with the remedy, if a file would be out of another user's reach
    static void keepReachable(Role role) throws IOException {
        for (Path file : RESOLVER_FILES) {
            if (role == Role.WEBSOCKET && Files.exists(file)) {
                requirePublic(file, MAKE_PUBLIC);
            }
        }
        for (String file : JDK_FILES) {
            requirePublic(Path.of(System.getProperty("java.home"), file), MOVE_JDK);
        }
        for (String entry : System.getProperty("java.class.path", "").split(":", -1)) {
            if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
                requirePublic(Path.of(entry), MAKE_PUBLIC);
            }
        }
        for (ResolvedModule module : ModuleLayer.boot().configuration().modules()) {
            URI location = module.reference().location().orElseThrow();
            if (!location.getScheme().equals("file")) {
                continue; // part of the runtime image, which is already mapped
            }
            if (Files.isDirectory(Path.of(location))) {
                requirePublic(Path.of(location), MAKE_PUBLIC);
            } else {
                openJar(ModuleLayer.boot().findModule(module.name()).orElseThrow());
            }
        }
    }

    /// The class loader keeps a module's jar open from the first lookup on.
    private static void openJar(Module module) throws IOException {
        InputStream descriptor = module.getResourceAsStream("module-info.class");
        if (descriptor != null) {
            descriptor.close();
        }
    }

    /// Checks the file and the directories above it, with and without symbolic links resolved.
    static void requirePublic(Path file, String remedy) throws IOException {
        for (Path start : List.of(file.toAbsolutePath(), file.toRealPath())) {
            for (Path each = start; each != null; each = each.getParent()) {
                PosixFilePermission needed =
                        Files.isDirectory(each)
                                ? PosixFilePermission.OTHERS_EXECUTE
                                : PosixFilePermission.OTHERS_READ;
                if (!Files.getPosixFilePermissions(each).contains(needed)) {
                    throw new IOException(
                            "other users have no access to "
                                    + each
                                    + ", which it needs; "
                                    + remedy);
                }
            }
        }
    }
}
