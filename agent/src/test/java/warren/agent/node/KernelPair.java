// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import warren.control.DetachRequest;
import warren.lab.AgentCalls;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// Two unconfigured nodes in a cluster, without containers. An emulated agent takes half a minute
/// to start, so all classes that register this extension share the nodes until a test fails. A test
/// must undo its changes, except that this extension removes its containers.
final class KernelPair implements BeforeEachCallback, AfterEachCallback {
    private record Cluster(Lan lan, WarrenNode alpha, WarrenNode beta) implements AutoCloseable {
        Cluster(Lan lan) {
            this(lan, node(lan, "alpha", 1), node(lan, "beta", 2));
        }

        private static WarrenNode node(Lan lan, String name, int host) {
            var node =
                    new WarrenNode(lan.machine(name, host), System.getProperty("warren.launcher"));
            node.machine().sh("rm /etc/warren/agent.conf");
            return node;
        }

        @Override
        public void close() {
            lan.close();
        }
    }

    private Cluster cluster;

    Lan lan() {
        return cluster.lan;
    }

    WarrenNode alpha() {
        return cluster.alpha;
    }

    WarrenNode beta() {
        return cluster.beta;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster = store(context).get(Cluster.class, Cluster.class);
        if (cluster == null) {
            cluster = new Cluster(new Lan());
            store(context).put(Cluster.class, cluster);
            cluster.alpha.init();
            cluster.beta.join(cluster.alpha);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            store(context).remove(Cluster.class, Cluster.class).close();
        } else {
            removeContainers(cluster.alpha);
            removeContainers(cluster.beta);
        }
    }

    private static void removeContainers(WarrenNode node) {
        for (var container : node.ask(AgentCalls::status).containers()) {
            node.ask(agent -> agent.detach(new DetachRequest(container.name())));
        }
        node.machine().sh("ip -all netns delete");
    }

    /// JUnit closes the contents of this store after the last test.
    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    }
}
