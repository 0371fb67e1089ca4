// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// Identifies a build of Warren.
///
/// @param version such as `0.2.0`
/// @param commit twelve hex digits, with `-dirty` if the source had uncommitted changes. Null if
///     the source's origin is unknown
public record BuildInfo(String version, @Nullable String commit) implements Message {
    /// The build that this process runs. The launcher supplies the commit, so that a commit which
    /// changes no code leaves the jars as they are, and restarts no tunnel.
    public static BuildInfo current() {
        var module = BuildInfo.class.getModule().getDescriptor();
        String commit = System.getenv("WARREN_COMMIT");
        return new BuildInfo(
                module == null ? "unversioned" : module.rawVersion().orElse("unversioned"),
                "unknown".equals(commit) ? null : commit);
    }

    /// For example `0.2.0 (commit 0123456789ab)`.
    public String text() {
        return version + " (commit " + (commit == null ? "unknown" : commit) + ")";
    }
}
