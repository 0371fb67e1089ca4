// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerFile;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// Names the containers outside Docker that `warren leave` has disconnected, until they are
/// attached again or have ended. `stranded.json` outlasts the membership. Thread-safe.
final class StrandedAttachments implements Feature {
    private final Host host;
    private final LiveMap map;
    private final StateFile<List<Container>> file;
    private List<Container> stranded;

    StrandedAttachments(NodeCore core) {
        this.host = core.host();
        this.map = core.map();
        this.file = ContainerFile.in(core.files().directory(), NodeFiles.STRANDED);
        this.stranded = file.loadOrEmpty();
    }

    @Override
    public void register(Registry registry) {
        registry.addFindings(Check.CONTAINERS, this::problems);
    }

    /// Call it before the containers are detached.
    synchronized void remember(List<Container> attached) {
        stranded =
                Stream.concat(
                                remaining().stream(),
                                attached.stream().filter(it -> !it.isDocker() && !it.isExposed()))
                        .toList();
        file.trySave(stranded);
    }

    private synchronized List<Diagnosis> problems() {
        stranded = remaining();
        file.trySave(stranded);
        return stranded.stream().map(it -> describe(it, map.get().cluster().network())).toList();
    }

    private List<Container> remaining() {
        if (stranded.isEmpty()) {
            return stranded;
        }
        List<Container> attached = map.get().local().containers();
        List<Container> alive = new ArrayList<>();
        try (Attacher attacher = host.openAttacher()) {
            for (Container each : stranded) {
                if (attached.stream().noneMatch(it -> it.name().equals(each.name()))
                        && attacher.isAlive(each)) {
                    alive.add(each);
                }
            }
        } catch (IOException _) {
            return stranded; // the next report tries again
        }
        return List.copyOf(alive);
    }

    static Diagnosis describe(Container container, OverlayNetwork overlay) {
        Diagnosis problem =
                ProblemCode.CONTAINER_STRANDED
                        .of("container " + container.title() + " has lost its Warren network")
                        .because("this node has left a cluster since the container was attached");
        if (container.isCni()) {
            return problem.fix(
                    "install the plugin and restart the container, or its pod, for example in Podman",
                    "warren cni enable && podman restart " + ShellText.quote(container.title()));
        }
        return problem.fix("attach it again", attachCommand(container, overlay));
    }

    /// Repeats the options, because the container would otherwise be open on the default network.
    private static String attachCommand(Container container, OverlayNetwork overlay) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "warren",
                                "attach",
                                container.name(),
                                "--netns",
                                container.netns().toString()));
        ContainerNetwork network = overlay.around(container.address());
        if (!overlay.prefix().contains(container.address())) {
            words.addAll(List.of("--ip", "SUBNET"));
        } else if (!network.isCommon()) {
            words.addAll(List.of("--ip", network.toString()));
        }
        if (!container.interfaceName().equals(Container.INTERFACE)) {
            words.addAll(List.of("--ifname", container.interfaceName()));
        }
        AccessRule rule = container.rule();
        if (rule != null) {
            words.addAll(List.of("--allow", rule.toString()));
        }
        if (container.names().data().exists()) {
            words.add("--keeps-data");
        }
        return words.stream().map(ShellText::quote).collect(Collectors.joining(" "));
    }
}
