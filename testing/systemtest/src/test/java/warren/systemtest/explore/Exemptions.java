// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The exceptions that apply during one check. Each counts once for a pair or node, however often
/// the check judges it. Pure and thread-safe.
final class Exemptions {
    private record Use(Exemption exemption, Set<String> subject) {}

    private final Set<Use> uses = ConcurrentHashMap.newKeySet();

    /// Starts with those that follow from the steps alone. The judges add the others.
    Exemptions(World world) {
        new Deadlines(world, 0).reportExemption().ifPresent(it -> add(it, "all nodes"));
        world.nodes().forEach(node -> addNode(world, node.name()));
        for (Flow pair : world.pairs()) {
            addFlow(world, pair);
            addFlow(world, pair.reversed());
        }
    }

    private void addNode(World world, String node) {
        Policy policy = new Policy(world);
        if (policy.vxlanNodes().contains(node)) {
            add(Exemption.TRUSTED_LAN, node);
        }
        if (policy.mayLeakPlaintext(node)) {
            add(Exemption.RULES_FLUSHED, node);
        }
        if (new Expiry(world).isLeftOpen(node)) {
            add(Exemption.EXPIRY_OPEN, node);
        }
    }

    private void addFlow(World world, Flow flow) {
        Policy policy = new Policy(world);
        Connectivity paths = new Connectivity(world);
        if (!policy.allows(flow)) {
            if (policy.mayLeak(flow)) {
                add(Exemption.RULES_FLUSHED, flow);
            }
        } else if (paths.supports(flow)) {
            new Deadlines(world, 0).exemptions(flow).forEach(it -> add(it, flow));
            if (!world.agentRuns(flow.from().node())) {
                add(Exemption.DNS_STOPPED, flow);
            }
        } else {
            paths.exemptions(flow).forEach(it -> add(it, flow));
        }
    }

    void add(Exemption exemption, String node) {
        uses.add(new Use(exemption, Set.of(node)));
    }

    void add(Exemption exemption, Flow flow) {
        uses.add(new Use(exemption, Set.of(flow.from().name(), flow.to().name())));
    }

    /// One element for each use.
    List<Exemption> list() {
        return uses.stream().map(Use::exemption).sorted().toList();
    }
}
