// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// The replicas of one service, whose access rules admit that service.
final class RuleCosts implements AutoCloseable {
    private static final String RULE = "app:2379, app:2380, app:7946/udp";

    private final Costs costs;
    private final int size;
    private final DockerCluster cluster = new DockerCluster(Dist.launcher());

    RuleCosts(Costs costs, int replicas) {
        this.costs = costs;
        this.size = replicas;
    }

    void measure() throws IOException {
        WarrenNode node = cluster.a;
        StandInImages.busybox(cluster.onA);
        for (int i = 0; i < size; i++) {
            node.machine()
                    .sh(
                            "docker run --detach --network warren --network-alias app --label 'warren.allow=%s' busybox sleep 1d"
                                    .formatted(RULE));
        }
        Costs.settle(size);
        costs.add(
                "Rules: size of the ruleset, kB",
                size,
                node.machine().sh("nft list table inet warren").length() / 1000.0);
        node.machine().sh("ip netns add other");
        var request = new AttachRequest("other", "/run/netns/other", null, null);
        costs.add(
                "Rules: detach an unrelated container",
                size,
                Costs.measure(
                        node,
                        0,
                        8,
                        _ -> {
                            node.ask(agent -> agent.attach(request));
                            double millis =
                                    Costs.millis(
                                            () ->
                                                    node.ask(
                                                            agent ->
                                                                    agent.detach(
                                                                            new DetachRequest(
                                                                                    "other"))));
                            Costs.settle(size);
                            return millis;
                        }));
        addLargestRules(node);
    }

    /// Starts as many containers again, each of which admits all replicas on 64 ports.
    private void addLargestRules(WarrenNode node) {
        String rule =
                IntStream.range(0, 64)
                        .mapToObj(it -> "app:" + (8000 + 2 * it))
                        .collect(Collectors.joining(","));
        for (int i = 0; i < size; i++) {
            node.machine()
                    .sh(
                            "docker run --detach --network warren --label warren.allow=%s busybox sleep 1d"
                                    .formatted(rule));
        }
        Costs.settle(2 * size);
        node.warren("status", "--check").orFail();
        costs.add(
                "Rules: RSS with 64 ports in each rule, MiB",
                size,
                Samples.residentMebibytes(node));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
