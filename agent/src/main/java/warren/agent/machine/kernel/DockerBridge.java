// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;

/// Docker's bridge for the default route of containers whose networks provide none.
///
/// If a user creates that Docker network, its link can have any name. Warren then gives the link an
/// alias, by which the agent finds the link even while Docker's API is down.
public final class DockerBridge {
    /// The name of the Docker network, and usually of its link.
    public static final String NAME = "docker_gwbridge";

    private static final String ALIAS = NAME + " (named by Warren)";

    private DockerBridge() {}

    public static @Nullable Link find(Snapshot snapshot) {
        return snapshot.links().stream()
                .filter(it -> ALIAS.equals(it.alias()) && HostNetwork.isPlainName(it.name()))
                .findFirst()
                .orElseGet(() -> snapshot.link(NAME));
    }

    /// Makes [#find] return the link with this name.
    public static void identify(Kernel kernel, String name) throws IOException {
        Link link = kernel.link(name);
        if (link != null && !ALIAS.equals(link.alias())) {
            kernel.apply(new Change.SetLink(link.index(), LinkSettings.NONE.withAlias(ALIAS)));
        }
    }

    /// The changes that undo [#identify].
    public static List<Change> restore(Snapshot snapshot) {
        return snapshot.links().stream()
                .filter(it -> ALIAS.equals(it.alias()))
                .<Change>map(it -> new Change.SetLink(it.index(), LinkSettings.NONE.withAlias("")))
                .toList();
    }
}
