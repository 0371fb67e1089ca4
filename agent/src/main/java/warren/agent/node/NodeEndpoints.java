// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import warren.agent.kernel.HostNetwork;
import warren.agent.member.GossipLoop;
import warren.agent.problem.Refusal;
import warren.agent.reconcile.Reconciler;
import warren.agent.store.SettingsFile;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.control.Endpoints;
import warren.control.RefusedException;
import warren.control.text.UserText;

/// Validates, shows and changes the endpoints that an operator configures. Thread-safe.
record NodeEndpoints(
        GossipLoop gossip,
        Reconciler reconciler,
        SettingsFile settings,
        ClusterDescriptor cluster,
        int tunnelPort) {

    Endpoints current() {
        return new Endpoints(
                texts(settings.current().endpoints()),
                texts(gossip.view().own().content().endpoints()));
    }

    Endpoints replace(List<String> texts) throws IOException {
        List<HostPort> endpoints = parse(texts, tunnelPort).stream().distinct().toList();
        for (HostPort each : endpoints) {
            refuseOverlay(each, cluster);
        }
        reconciler.run(() -> save(endpoints));
        reconciler.passNow();
        NodeRecord _ = gossip.recordAbove(0); // waits for the record that the pass queued
        return current();
    }

    private void save(List<HostPort> endpoints) throws IOException {
        int excess = RecordBudget.excess(gossip.wanted().withEndpoints(endpoints));
        if (excess > 0 && !endpoints.isEmpty()) {
            throw Refusal.of(RecordBudget.overflow("these endpoints", excess), RecordBudget.REMEDY);
        }
        settings.save(settings.current().withEndpoints(endpoints));
    }

    private static List<String> texts(List<HostPort> endpoints) {
        return endpoints.stream().map(HostPort::toString).toList();
    }

    static List<HostPort> parse(List<String> texts, int defaultPort) throws RefusedException {
        List<HostPort> endpoints = new ArrayList<>();
        for (String text : texts) {
            try {
                HostPort endpoint = HostPort.parse(UserText.value(text), defaultPort);
                refuseUnreachable(endpoint);
                endpoints.add(endpoint);
            } catch (IllegalArgumentException e) {
                throw Refusal.of("not an endpoint: " + e.getMessage(), "write HOST[:PORT]");
            }
        }
        if (endpoints.size() > NodeContent.MAX_ENDPOINTS) {
            throw Refusal.of("more than " + NodeContent.MAX_ENDPOINTS + " endpoints", null);
        }
        return endpoints;
    }

    static void refuseOverlay(HostPort endpoint, ClusterDescriptor cluster)
            throws RefusedException {
        if (endpoint.isLiteral()
                && NodeAddress.inside(cluster).stream()
                        .anyMatch(it -> it.contains(endpoint.address()))) {
            throw Refusal.of(
                    endpoint.host() + " is inside the overlay network", "use an underlay address");
        }
    }

    private static void refuseUnreachable(HostPort endpoint) throws RefusedException {
        if (endpoint.isLiteral() && HostNetwork.isLocal(endpoint.address().toInetAddress())) {
            throw Refusal.of(
                    "other machines cannot reach this node at " + endpoint.host(),
                    "use an underlay address, or let Warren detect the endpoints");
        }
    }
}
