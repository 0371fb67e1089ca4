// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateProblems;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.cluster.address.AddressPlan;
import warren.control.ProblemException;
import warren.control.text.NameList;
import warren.linux.route.Link;

/// Rebuilds a missing or damaged `addresses`, `containers.json` or `rules.json` before [Containers]
/// loads them.
///
/// The claims come from the node's own record. The containers come from a copy in the runtime
/// directory, which lives as long as they do: until the host reboots.
public final class ContainerRecovery {
    private static final Logger LOG = System.getLogger(ContainerRecovery.class.getName());
    private static final int NAMES_SHOWN = 10;

    private final StateDirectory directory;
    private final RuntimeBackup backup;
    private final SavedNode node;
    private final RandomGenerator random;

    public ContainerRecovery(
            StateDirectory directory, Path runDirectory, SavedNode node, RandomGenerator random) {
        this.directory = directory;
        this.backup = RuntimeBackup.in(runDirectory);
        this.node = node;
        this.random = random;
    }

    /// Rebuilds the files if necessary, and keeps the copy current from now on.
    ///
    /// @throws ProblemException if containers are connected that neither file lists
    public void run(Kernel kernel) throws IOException {
        AddressPlan plan =
                directory.readIfIntact(
                        NodeFiles.ADDRESSES,
                        it ->
                                AddressPlan.parse(
                                        it,
                                        node.cluster().network(),
                                        node.identity().id(),
                                        random));
        List<Container> containers =
                directory.readIfIntact(NodeFiles.CONTAINERS, ContainerFile::parse);
        if (containers == null) {
            containers = recoverContainers(kernel.snapshot(), plan);
        }
        if (areRulesLost()) {
            containers = closeUnknown(containers);
        }
        directory.mirror(
                NodeFiles.CONTAINERS, ContainerFile.encode(containers), backup.directory());
        backup.protect(directory, NodeFiles.RULES, RuleFile::parse, "attach the containers again");
        if (plan == null && (hasClaims() || directory.read(NodeFiles.ADDRESSES) != null)) {
            plan = new AddressPlan(node.cluster().network(), node.identity().id(), random);
            plan.restoreClaims(node.own().content().claims());
            directory.write(NodeFiles.ADDRESSES, plan.toBytes()); // Containers adds the addresses
            logRebuilt(NodeFiles.ADDRESSES);
        }
    }

    /// Whether `rules.json` is damaged and has no usable copy. A missing file is normal.
    private boolean areRulesLost() throws IOException {

        return directory.read(NodeFiles.RULES) != null
                && directory.readIfIntact(NodeFiles.RULES, RuleFile::parse) == null
                && backup.directory().readIfIntact(NodeFiles.RULES, RuleFile::parse) == null;
    }

    /// Closes each container whose entry has no rule, because an older version may have written the
    /// entry. [Containers] then rebuilds `rules.json` from the entries.
    private List<Container> closeUnknown(List<Container> containers) throws IOException {
        List<Container> closed =
                containers.stream()
                        .map(it -> it.rule() == null ? it.withPendingRule() : it)
                        .toList();
        directory.write(NodeFiles.CONTAINERS, ContainerFile.encode(closed));
        backup.directory().delete(NodeFiles.RULES);
        directory.delete(NodeFiles.RULES);
        logRebuilt(NodeFiles.RULES);
        return closed;
    }

    /// False for a node that has only just been created.
    private boolean hasClaims() {
        return !node.own().content().claims().isEmpty();
    }

    private List<Container> recoverContainers(Snapshot snapshot, @Nullable AddressPlan plan)
            throws IOException {
        List<Link> links = snapshot.links().stream().filter(NodeNetwork::isContainerLink).toList();
        Set<String> names = links.stream().map(Link::name).collect(Collectors.toSet());
        boolean missing = directory.read(NodeFiles.CONTAINERS) == null;
        // An older release does not update the copy, so it may have too many or too few entries.
        List<Container> connected =
                Objects.requireNonNullElse(
                                backup.directory()
                                        .readIfIntact(NodeFiles.CONTAINERS, ContainerFile::parse),
                                List.<Container>of())
                        .stream()
                        .filter(it -> names.contains(it.hostInterface()))
                        .toList();
        Set<String> listed =
                connected.stream().map(Container::hostInterface).collect(Collectors.toSet());
        // A link that is still down belongs to an attachment that did not complete.
        if (hasClaims() && links.stream().anyMatch(it -> it.up() && !listed.contains(it.name()))) {
            Path file = directory.path(NodeFiles.CONTAINERS);
            throw new ProblemException(
                    StateProblems.containers(file, missing, names(names, plan)), null);
        }
        if (!missing || !connected.isEmpty()) {
            directory.write(NodeFiles.CONTAINERS, ContainerFile.encode(connected));
            logRebuilt(NodeFiles.CONTAINERS);
        }
        return connected;
    }

    /// The containers behind these links, by name where the plan has it.
    private static String names(Set<String> links, @Nullable AddressPlan plan) {
        Map<String, String> byLink = new HashMap<>();
        if (plan != null) {
            plan.allocations().keySet().forEach(it -> byLink.put(Container.hostInterface(it), it));
        }
        return NameList.of(
                links.stream().map(link -> byLink.getOrDefault(link, link)).toList(), NAMES_SHOWN);
    }

    private void logRebuilt(String name) {
        LOG.log(Level.WARNING, "rebuilt the missing or damaged {0}", directory.path(name));
    }
}
