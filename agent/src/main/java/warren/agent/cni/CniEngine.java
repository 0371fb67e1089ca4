// SPDX-License-Identifier: Apache-2.0
package warren.agent.cni;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import warren.agent.problem.ProblemCode;
import warren.agent.reconcile.Attachments;
import warren.agent.store.NodeFiles;
import warren.agent.tunnel.Launcher;
import warren.cluster.node.ClusterDescriptor;
import warren.control.CniSetup;
import warren.control.Finding;

/// This machine's runtimes that use CNI, once a user has enabled them. Thread-safe.
public final class CniEngine {
    private final NodeFiles files;
    private final CniNetwork network;
    private final CniInstallation installation = new CniInstallation(Path.of("/"));

    public CniEngine(NodeFiles files, ClusterDescriptor cluster, Attachments attachments) {
        this.files = files;
        this.network = new CniNetwork(cluster, attachments);
    }

    public CniNetwork network() {
        return network;
    }

    public List<Finding> problems() {
        try {
            if (!files.isCniEnabled()) {
                return List.of();
            }
        } catch (IOException _) { // the state directory has its own check
            return List.of();
        }
        String missing =
                installation.missing().stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(" and "));
        return missing.isEmpty()
                ? List.of()
                : List.of(
                        ProblemCode.CNI_FILES_MISSING
                                .of(
                                        "CNI is enabled, but runtimes cannot find " + missing,
                                        "install the files again")
                                .withCommand("warren cni enable"));
    }

    public CniSetup enable() throws IOException {
        files.enableCni(true);
        Path launcher = Path.of(Launcher.ofThisProcess().getFirst());
        return installation.install(launcher.resolveSibling("../lib/cni").normalize());
    }

    public CniSetup disable() throws IOException {
        network.requireUnused();
        CniSetup removed = installation.remove();
        files.enableCni(false);
        return removed;
    }

    /// Before the node leaves its cluster, whoever uses the network.
    public void leave() throws IOException {
        uninstall(files);
    }

    /// Removes the plugin and its configuration, and keeps the setting.
    public static void uninstall(NodeFiles files) throws IOException {
        if (files.isCniEnabled()) {
            CniSetup _ = new CniInstallation(Path.of("/")).remove();
        }
    }
}
