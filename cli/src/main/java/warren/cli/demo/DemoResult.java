// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.control.NodeStatus;

/// The demo's results, collected as it runs and printed by `--json`. Confined to the demo's thread.
final class DemoResult {

    private final ArrayNode nodes = JsonNodeFactory.instance.arrayNode();
    private final ObjectNode pings = JsonNodeFactory.instance.objectNode();
    private final List<String> problems = new ArrayList<>();
    private @Nullable ObjectNode before;
    private @Nullable ObjectNode after;
    private long underlayMegabits;
    private long overlayMegabits;

    void node(DemoNode node, NodeStatus status, String container) {
        nodes.addObject()
                .put("name", status.name())
                .put("id", status.id())
                .put("address", status.address())
                .put("publicKey", status.publicKey())
                .put("tunnel", status.tunnel())
                .put("underlay", node.underlayAddress())
                .put("container", container);
    }

    void ping(String target, Ping ping) {
        pings.putObject(target)
                .put("sent", ping.sent())
                .put("received", ping.received())
                .put("averageMillis", ping.averageMillis());
        check(ping.lostNothing(), "pings to " + target + " were lost");
    }

    /// The control experiment: without Warren the marker must be readable. Otherwise its absence
    /// later would prove nothing.
    void before(CaptureSummary summary) {
        before = tree(summary);
        check(summary.marked() > 0, "the marker is missing from the capture without Warren");
    }

    void after(CaptureSummary summary) {
        after = tree(summary);
        check(summary.wireguardData() > 0, "the capture contains no WireGuard data");
        check(summary.otherIp() == 0, summary.otherIp() + " IP packets are not WireGuard");
        check(summary.otherFrames() == 0, summary.otherFrames() + " frames are neither IP nor ARP");
        check(summary.marked() == 0, "the marker is readable on the LAN");
    }

    void throughput(long underlay, long overlay) {
        underlayMegabits = underlay;
        overlayMegabits = overlay;
    }

    /// The failed checks; empty if all passed.
    List<String> problems() {
        return List.copyOf(problems);
    }

    String json() {
        ObjectNode tree = JsonNodeFactory.instance.objectNode();
        tree.put("ok", problems.isEmpty());
        problems.forEach(tree.putArray("problems")::add);
        tree.set("nodes", nodes);
        tree.set("pings", pings);
        tree.set("captureWithoutWarren", before == null ? tree.nullNode() : before);
        tree.set("captureAfterJoin", after == null ? tree.nullNode() : after);
        tree.putObject("throughputMbit")
                .put("underlay", underlayMegabits)
                .put("containers", overlayMegabits);
        return JsonMapper.shared().writeValueAsString(tree);
    }

    /// The JSON output of a demo that failed.
    static String failureJson(String why) {
        ObjectNode tree = JsonNodeFactory.instance.objectNode().put("ok", false);
        tree.putArray("problems").add(why);
        return JsonMapper.shared().writeValueAsString(tree);
    }

    private static ObjectNode tree(CaptureSummary summary) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("frames", summary.frames())
                .put("ipPackets", summary.ip())
                .put("wireguard", summary.wireguard())
                .put("wireguardHandshakes", summary.wireguardHandshakes())
                .put("wireguardData", summary.wireguardData())
                .put("probes", summary.probes())
                .put("reconnects", summary.reconnects())
                .put("otherIp", summary.otherIp())
                .put("arp", summary.arp())
                .put("otherFrames", summary.otherFrames())
                .put("withMarker", summary.marked())
                .put("droppedByCapture", summary.dropped());
    }

    private void check(boolean holds, String problem) {
        if (!holds) {
            problems.add(problem);
        }
    }
}
