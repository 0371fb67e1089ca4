// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import warren.agent.diagnostics.remote.Request;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;
import warren.control.TrafficPage;

/// Answers other admins' requests for this node's traffic. The tables are read for the first page,
/// and the later pages come from the same list. Thread-safe.
public final class TrafficPages {
    /// Limits a response to about 20 kB.
    static final int FLOWS_PER_PAGE = 1000;

    private record Survey(NodeId sender, long number) {}

    private final TrafficReader reader;

    /// The lists whose last page has not been fetched.
    private final Map<Survey, NodeTraffic> unfinished =
            Collections.synchronizedMap(BoundedMap.byAge(4));

    TrafficPages(TrafficReader reader) {
        this.reader = reader;
    }

    public TrafficPage handle(NodeId sender, Request.Traffic request) {
        var survey = new Survey(sender, request.survey());
        NodeTraffic traffic =
                request.page() == 0 ? reader.read(request.containers()) : unfinished.remove(survey);
        if (traffic == null) {
            return new TrafficPage("", false, true);
        }
        List<FlowCount> flows = traffic.flows();
        int start = Math.clamp((long) request.page() * FLOWS_PER_PAGE, 0, flows.size());
        int end = Math.min(start + FLOWS_PER_PAGE, flows.size());
        if (end < flows.size()) {
            unfinished.put(survey, traffic);
        }
        return new TrafficPage(
                FlowCount.encode(flows.subList(start, end)),
                end < flows.size(),
                traffic.incomplete());
    }
}
