// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;

/// AppArmor's profile for `wg`, which Ubuntu enforces since 25.04. The profile grants nothing in
/// the directory of the userspace tunnel's socket, and `wg` lists no interface at all if that
/// directory exists but is unreadable.
///
/// The socket stays there, because `wg` and earlier releases look for it nowhere else.
///
/// @param root the root of the host's file system
public record WgProfile(Path root) {
    private static final String PROFILE = "etc/apparmor.d/wg";
    private static final String ADDITIONS = "etc/apparmor.d/local/wg";
    private static final String LOADED = "sys/kernel/security/apparmor/profiles";

    /// Also matches the usual spellings `@{run}/wireguard` and `/{var/,}run/wireguard`.
    private static final Pattern GRANT = Pattern.compile("(?m)^[^#\\n]*run}?/wireguard");

    /// Null unless the profile breaks `wg` on this host.
    public @Nullable Diagnosis problem() {
        boolean isBlocked =
                Files.isDirectory(root.resolve("run/wireguard"))
                        && Files.exists(root.resolve("usr/bin/wg"))
                        && read(LOADED).lines().anyMatch("wg (enforce)"::equals)
                        && Stream.of(PROFILE, ADDITIONS)
                                .noneMatch(it -> GRANT.matcher(read(it)).find());
        return isBlocked ? blocked() : null;
    }

    private String read(String file) {
        try {
            return Files.readString(root.resolve(file), ISO_8859_1);
        } catch (IOException _) { // AppArmor and each of its files are optional
            return "";
        }
    }

    static Diagnosis blocked() {
        return ProblemCode.WG_BLOCKED
                .of("`wg show` and `wg-quick down` fail on this host, for every interface")
                .because(
                        "AppArmor's profile for wg forbids /run/wireguard, which the userspace tunnel needs for its socket")
                .fix(
                        "allow that directory on this host",
                        "echo '/run/wireguard/{,*.sock} rw,' >>/%s && apparmor_parser -r /%s"
                                .formatted(ADDITIONS, PROFILE))
                .fix(
                        "if this host no longer uses a userspace tunnel, remove the directory",
                        "rmdir /run/wireguard");
    }
}
