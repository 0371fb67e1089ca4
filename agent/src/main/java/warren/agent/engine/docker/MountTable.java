// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// The file systems that a process sees, from `/proc/PID/mountinfo`. Immutable.
///
/// @param excluded the mount points of temporary and network file systems
record MountTable(Set<String> excluded) {
    static final MountTable UNKNOWN = new MountTable(Set.of());

    private static final Pattern TEMPORARY_OR_REMOTE =
            Pattern.compile(
                    "tmpfs|ramfs|devtmpfs|hugetlbfs|nfs4?|cifs|smb3|ceph|afs|lustre|gfs2|ocfs2|beegfs|gpfs|"
                            + "fuse[.](glusterfs|ceph(-fuse)?|sshfs|rclone|s3fs|goofys|gcsfuse|juicefs|seaweedfs|mfs|mountpoint-s3)");

    /// Returns [#UNKNOWN] if the process has exited.
    static MountTable of(int pid) {
        try {
            return parse(
                    Files.readAllLines(
                            Path.of("/proc/" + pid + "/mountinfo"), StandardCharsets.UTF_8));
        } catch (IOException _) {
            return UNKNOWN;
        }
    }

    /// See proc_pid_mountinfo(5). A later line covers an earlier line with the same mount point.
    static MountTable parse(List<String> lines) {
        Set<String> excluded = new HashSet<>();
        for (String line : lines) {
            List<String> fields = List.of(line.split(" ", -1));
            int type = fields.indexOf("-") + 1;
            if (type > 5 && type < fields.size()) {
                String point = fields.get(4).replace("\\040", " ");
                // An ordinary volume is a directory of its own host, whatever Docker's data
                // directory is on.
                if (TEMPORARY_OR_REMOTE.matcher(fields.get(type)).matches()
                        && !fields.get(3).matches(".*/volumes/[^/]+/_data(/.*)?")) {
                    excluded.add(point);
                } else {
                    excluded.remove(point);
                }
            }
        }
        return new MountTable(excluded);
    }

    /// True also for an unknown mount point, because withholding a name is the safer mistake.
    boolean isLocalAndDurable(String mountPoint) {
        // The kernel shows the target of a symbolic link, which `/var/run` is in most images.
        return !excluded.contains(mountPoint)
                && !excluded.contains(mountPoint.replaceFirst("^/var/run(?=/|$)", "/run"));
    }
}
