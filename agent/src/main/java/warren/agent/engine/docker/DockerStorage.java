// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// What a container has mounted for writing. Immutable.
///
/// @param mounts its local volumes, and the bind mounts at, above or below a declared volume
/// @param image the ID of its image
/// @param pid its main process; 0 unless it runs
/// @param keepsData whether one of the mounts may hold data of its own; exact only after [#examine]
record DockerStorage(List<Mount> mounts, String image, int pid, boolean keepsData) {
    /// @param source a volume's name, or a path on the host
    record Mount(boolean isVolume, String source, Path destination) {
        boolean touches(List<Path> volumes) {
            return volumes.stream()
                    .anyMatch(it -> it.startsWith(destination) || destination.startsWith(it));
        }
    }

    static DockerStorage parse(JsonNode inspect) {
        List<Path> declared = volumes(inspect);
        List<Mount> mounts = new ArrayList<>();
        for (JsonNode each : inspect.path("Mounts")) {
            String type = each.path("Type").stringValue("");
            boolean isVolume =
                    type.equals("volume") && each.path("Driver").stringValue("").equals("local");
            var mount =
                    new Mount(
                            isVolume,
                            each.path(isVolume ? "Name" : "Source").stringValue(""),
                            path(each.path("Destination").stringValue("")));
            if (each.path("RW").booleanValue(false)
                    && (isVolume || (type.equals("bind") && mount.touches(declared)))) {
                mounts.add(mount);
            }
        }
        return new DockerStorage(
                mounts,
                inspect.path("Image").stringValue(""),
                inspect.at("/State/Pid").intValue(0),
                !mounts.isEmpty());
    }

    /// A container's volumes include those of its image.
    private static List<Path> volumes(JsonNode inspect) {
        return inspect.at("/Config/Volumes").propertyNames().stream()
                .map(DockerStorage::path)
                .toList();
    }

    /// Only ASCII is certain to be a valid path in the agent's locale.
    private static Path path(String text) {
        return Path.of("/", text.replaceAll("[^ -~]", "?")).normalize();
    }

    /// What the containers that use the same data have in common.
    String identity() {
        return mounts.stream().map(Mount::source).sorted().collect(Collectors.joining("\0"));
    }

    /// Leaves out temporary and network file systems, and the bind mounts at paths that only the
    /// container declares as volumes, as Compose 1 does for every mount. Blocks.
    DockerStorage examine(DockerApi docker) throws IOException {
        MountTable table = mounts.isEmpty() ? MountTable.UNKNOWN : MountTable.of(pid);
        List<Mount> local =
                mounts.stream()
                        .filter(it -> table.isLocalAndDurable(it.destination.toString()))
                        .toList();
        boolean found = local.stream().anyMatch(Mount::isVolume);
        if (!found && !local.isEmpty()) {
            DockerApi.Response response =
                    docker.get(
                            "/images/"
                                    + URLEncoder.encode(image, StandardCharsets.UTF_8)
                                    + "/json");
            // The container's own list stands in for an image that Docker no longer has.
            found =
                    !response.isSuccess()
                            || local.stream().anyMatch(it -> it.touches(volumes(response.body())));
        }
        return new DockerStorage(mounts, image, pid, found);
    }
}
