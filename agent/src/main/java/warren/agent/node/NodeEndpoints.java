// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.EndpointInput;
import warren.agent.reconcile.Reconciler;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.MalformedJsonException;
import warren.control.RefusedException;
import warren.control.Routes;

/// Shows and changes the endpoints that an operator configures. Thread-safe.
record NodeEndpoints(NodeCore core, Reconciler reconciler) implements Feature {

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.ENDPOINTS, _ -> current());
        registry.addRoute(Routes.SET_ENDPOINTS, request -> replace(required(request)));
    }

    private static List<String> required(EndpointRequest request) throws MalformedJsonException {
        List<String> endpoints = request.endpoints();
        if (endpoints == null) {
            throw new MalformedJsonException("field endpoints is missing");
        }
        return endpoints;
    }

    Endpoints current() {
        return new Endpoints(
                texts(core.settings().current().endpoints()),
                texts(core.gossip().view().own().content().endpoints()));
    }

    Endpoints replace(List<String> texts) throws IOException {
        List<HostPort> endpoints =
                EndpointInput.parse(texts, core.config().tunnelPort()).stream().distinct().toList();
        for (HostPort each : endpoints) {
            EndpointInput.refuseOverlay(each, core.cluster());
        }
        reconciler.run(() -> save(endpoints));
        reconciler.passNow();
        NodeRecord _ = core.gossip().recordAbove(0); // waits for the record that the pass queued
        return current();
    }

    private void save(List<HostPort> endpoints) throws IOException {
        int excess = RecordBudget.excess(core.gossip().wanted().withEndpoints(endpoints));
        if (excess > 0 && !endpoints.isEmpty()) {
            throw RefusedException.of(
                    RecordBudget.overflow("these endpoints", excess), RecordBudget.REMEDY);
        }
        core.settings().save(core.settings().current().withEndpoints(endpoints));
    }

    private static List<String> texts(List<HostPort> endpoints) {
        return endpoints.stream().map(HostPort::toString).toList();
    }
}
