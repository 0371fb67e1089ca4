// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.engine.cni.CniEngine;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerFile;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.firewall.StableRules;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.websocket.WebSocketService;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.Link;
import warren.tunnel.files.UnixSockets;

/// Removes what a stopped agent leaves running, without changing the node's state.
public final class Teardown {
    private Teardown() {}

    /// The caller holds the agent's lock. Unreadable state does not prevent the host's cleanup.
    public static void run(Host host, AgentConfig config, NodeFiles files) throws IOException {
        try (Closeable _ = () -> CniEngine.uninstall(files);
                Closeable _ = () -> removeContainerRules(files)) {
            Files.deleteIfExists(config.runDirectory().resolve("relay/members")); // stops the relay
            WebSocketService.stop(config);
            HostResources resources = new HostResources(host, config, files);
            // Links first, so that nothing is forwarded without the firewall rules. A userspace
            // tunnel exits when its link is deleted.
            List<Link> deleted = resources.deleteLinks(Snapshot::isOurs);
            resources.clearKernel();
            for (Link link : deleted) { // its process may not have exited yet
                Files.deleteIfExists(config.tunnelDirectory().resolve(link.name() + ".sock"));
            }
            UnixSockets.deleteStale(config.tunnelDirectory());
        }
    }

    private static void removeContainerRules(NodeFiles files) throws IOException {
        for (Container container : ContainerFile.load(files.directory())) {
            try (NetworkNamespace namespace = container.openNamespaceIfPresent()) {
                if (namespace != null) { // otherwise the rules went with the namespace
                    ContainerDnsRules.remove(namespace);
                    StableRules.remove(namespace);
                }
            }
        }
    }
}
