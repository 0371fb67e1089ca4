// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.tunnel.Launcher;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.NetworkReplica;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.ClusterDescriptor;
import warren.control.CniSetup;
import warren.control.Diagnosis;
import warren.control.Outcome;
import warren.control.Routes;

/// Enables and disables the CNI plugin on this host, and checks its installation. Thread-safe.
public final class CniEngine implements Feature {
    private static final Logger LOG = System.getLogger(CniEngine.class.getName());

    private final NodeFiles files;
    private final CniNetwork network;
    private final CniInstallation installation = new CniInstallation(Path.of("/"));

    public CniEngine(
            NodeFiles files,
            ClusterDescriptor cluster,
            Attachments attachments,
            NetworkReplica networks) {
        this.files = files;
        this.network = new CniNetwork(cluster, attachments, networks);
        updateLinks();
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.ENABLE_CNI, _ -> enable());
        registry.addRoute(Routes.DISABLE_CNI, _ -> disable());
        registry.addFinding(Check.CONTAINERS, this::problem);
        registry.addFindings(Check.CONTAINERS, network::problems);
    }

    /// Earlier releases did not link the plugins that `/opt/cni/bin` hides.
    private void updateLinks() {
        try {
            if (files.isCniEnabled()) {
                installation.updateLinks(plugin());
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot update the CNI plugin links reason={0}", e.toString());
        }
    }

    private static Path plugin() throws IOException {
        return Path.of(Launcher.ofThisProcess().getFirst())
                .resolveSibling("../lib/cni")
                .normalize();
    }

    public CniNetwork network() {
        return network;
    }

    private @Nullable Diagnosis problem() {
        try {
            return files.isCniEnabled() ? installationProblem() : null;
        } catch (IOException _) { // unknown; the state directory has its own check
            return null;
        }
    }

    private @Nullable Diagnosis installationProblem() throws IOException {
        List<Path> missing = installation.missing();
        if (!missing.isEmpty()) {
            return filesMissing(missing);
        }
        Path hidden = installation.hiddenDirectory();
        return hidden == null ? null : pluginsHidden(hidden);
    }

    static Diagnosis filesMissing(List<Path> missing) {
        String paths = missing.stream().map(Path::toString).collect(Collectors.joining(" and "));
        return reinstall("CNI is enabled, but its installation is incomplete")
                .because("runtimes cannot find " + paths);
    }

    static Diagnosis pluginsHidden(Path directory) {
        return reinstall("/opt/cni/bin lacks plugins that are in " + directory)
                .because("nerdctl and ctr look for plugins only in /opt/cni/bin");
    }

    private static Diagnosis reinstall(String summary) {
        return ProblemCode.CNI_FILES_MISSING
                .of(summary)
                .fix("install the files again")
                .withCommand("warren cni enable");
    }

    private Outcome<CniSetup> enable() throws IOException {
        boolean complete = files.isCniEnabled() && installationProblem() == null;
        files.enableCni(true);
        return new Outcome<>(installation.install(plugin()), !complete);
    }

    private Outcome<CniSetup> disable() throws IOException {
        network.requireUnused();
        boolean enabled = files.isCniEnabled();
        CniSetup removed = installation.remove();
        files.enableCni(false);
        return new Outcome<>(removed, enabled);
    }

    /// Removes the plugin and its configuration, even if containers use the network. Keeps the
    /// setting.
    public static void uninstall(NodeFiles files) throws IOException {
        if (files.isCniEnabled()) {
            CniSetup _ = new CniInstallation(Path.of("/")).remove();
        }
    }
}
