// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;

/// Writes the files of the containers, their rules and their addresses in an order that is safe in
/// a crash: a rule is saved before its container, and deleted only after the container. Confined to
/// the reconcile loop.
final class ContainerStore {
    private final StateDirectory directory;

    private final RuleFile rules;

    /// Whether the containers' files may differ from memory.
    private boolean containersUnsaved;

    /// The addresses as they were last read or written; null if the file may differ from that.
    private byte @Nullable [] savedPlan;

    ContainerStore(StateDirectory directory, RuleFile rules) {
        this.directory = directory;

        this.rules = rules;
    }

    List<Container> loadContainers() throws IOException {
        List<Container> all = new ArrayList<>();
        for (Container saved : ContainerFile.load(directory)) {
            all.add(rules.complete(saved));
            // One of the two files lacks the rule. The first full pass adds it.
            containersUnsaved |= !Objects.equals(saved.rule(), rules.get(saved.name()));
        }
        return all;
    }

    AddressPlan loadPlan(OverlayNetwork network, NodeId self, RandomGenerator random)
            throws IOException {
        AddressPlan plan =
                directory.read(
                        NodeFiles.ADDRESSES,
                        it -> AddressPlan.parse(it, network, self, random),
                        new AddressPlan(network, self, random));
        savedPlan = plan.toBytes();
        return plan;
    }

    void containersChanged() {
        containersUnsaved = true;
    }

    /// Writes the unsaved files. Each step relies on the steps before it, so a failure skips the
    /// rest, and the next call starts again.
    ///
    /// @param attached by name
    void flush(Map<String, Container> attached, AddressPlan plan) throws IOException {
        if (containersUnsaved) {
            List<Container> all = List.copyOf(attached.values());
            rules.update(all);
            directory.write(NodeFiles.CONTAINERS, ContainerFile.encode(all));
            containersUnsaved = false;
        }
        byte[] addresses = plan.toBytes();
        if (!Arrays.equals(addresses, savedPlan)) {
            savedPlan = null;
            directory.write(NodeFiles.ADDRESSES, addresses);
            savedPlan = addresses;
        }
        Set<String> allocated = plan.allocations().keySet();
        rules.retain(it -> attached.containsKey(it) || allocated.contains(it));
    }
}
