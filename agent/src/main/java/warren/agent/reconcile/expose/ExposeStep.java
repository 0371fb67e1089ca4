// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Containers;
import warren.agent.machine.container.ExposedFile;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Forwarders;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Keeps this node's exposed machines on disk, and their namespaces attached. A failure affects
/// only its machine, and so does not fail a pass. Confined to the reconcile loop, except for
/// [#problems].
public final class ExposeStep {
    private static final Logger LOG = System.getLogger(ExposeStep.class.getName());

    private final LiveMap map;
    private final Containers containers;
    private final Forwarders forwarders;
    private final StateFile<List<ExposedMachine>> file;

    /// Sorted by name.
    private List<ExposedMachine> machines;

    /// Whether links, namespaces, entries or addresses may be left of machines that are no longer
    /// exposed.
    private boolean needsCleanup = true;

    private boolean awaitsMtu;

    /// By the machine's name; the empty name for a failed cleanup.
    private volatile Map<String, Diagnosis> failures = Map.of();

    public ExposeStep(NodeCore core, Containers containers, RuntimeBackup backup)
            throws IOException {
        StateDirectory state = core.files().directory();
        backup.protect(
                state, NodeFiles.EXPOSED, ExposedFile::parse, "repeat each `warren expose add`");
        this.map = core.map();
        this.containers = containers;
        this.forwarders = core.host().forwarders(core.config().runDirectory());
        this.file = ExposedFile.in(state);
        this.machines = file.load();
        map.update(local -> local.withExposed(machines));
    }

    /// Saves a machine whose address is allocated. The next full pass attaches it.
    void add(ExposedMachine machine) throws IOException {
        List<ExposedMachine> next =
                Stream.concat(machines.stream(), Stream.of(machine))
                        .sorted(Comparator.comparing(ExposedMachine::name))
                        .toList();
        file.save(next);
        publish(next);
        LOG.log(
                Level.INFO,
                "machine exposed name={0} target={1} ports={2}",
                machine.name(),
                machine.target(),
                machine.portsText());
    }

    /// Disconnects a machine first, so that a full disk cannot keep it reachable. If there is no
    /// such machine, only frees its address.
    void remove(String name) throws IOException {
        publish(machines.stream().filter(it -> !it.name().equals(name)).toList());
        cleanUp();
        LOG.log(Level.INFO, "machine no longer exposed name={0}", name);
    }

    public void removeAll() throws IOException {
        publish(List.of());
        cleanUp();
    }

    private void publish(List<ExposedMachine> next) {
        machines = next;
        map.update(local -> local.withExposed(next));
    }

    /// Attaches the machines that lack a namespace, as after a reboot. Call it before a full pass
    /// reads the kernel's state.
    public void apply() {
        Map<String, Diagnosis> found = new TreeMap<>();
        try {
            if (needsCleanup) {
                cleanUp();
            }
        } catch (IOException e) {
            found.put("", ExposeProblems.notRemoved(e));
        }
        awaitsMtu = false;
        for (ExposedMachine machine : machines) {
            try {
                attach(machine);
            } catch (IOException e) {
                found.put(machine.name(), ExposeProblems.notAttached(machine, e));
            }
        }
        failures = found;
    }

    private void cleanUp() throws IOException {
        needsCleanup = true;
        Map<String, IpAddress> addresses =
                machines.stream()
                        .collect(Collectors.toMap(ExposedMachine::key, ExposedMachine::address));
        for (Container container : containers.all()) {
            if (container.isExposed() && !addresses.containsKey(container.name())) {
                boolean _ = containers.detach(container.name());
            }
        }
        forwarders.retain(machines.stream().map(ExposedMachine::name).collect(Collectors.toSet()));
        file.save(machines);
        containers.matchHeld(ExposedMachine::isKey, addresses);
        needsCleanup = false;
    }

    private void attach(ExposedMachine machine) throws IOException {
        String key = machine.key();
        if (containers.isAttached(key) && forwarders.isRunning(machine.name())) {
            return;
        }
        int mtu = map.get().mtu();
        awaitsMtu = mtu == 0;
        if (awaitsMtu) {
            return;
        }
        if (!machine.address().equals(containers.allocations().get(key))) {
            throw new IOException("a container has taken its address " + machine.address());
        }
        boolean _ = containers.detach(key);
        Path netns = forwarders.start(machine);
        containers.setRule(key, machine.rule());
        ContainerNames names = ContainerNames.of(machine.name(), List.of(), machine.network());
        Container _ =
                containers.attach(key, names, netns, Container.INTERFACE, machine.address(), mtu);
    }

    /// Whether the tunnel has started since the last [#apply] had to wait for it.
    public boolean isDue() {
        return awaitsMtu && map.get().mtu() != 0;
    }

    /// Whether a later pass has to try again.
    public boolean isWaiting() {
        return !failures.isEmpty();
    }

    /// Null unless the last pass has failed to attach the machine.
    @Nullable Diagnosis failure(String name) {
        return failures.get(name);
    }

    List<Diagnosis> problems() {
        return List.copyOf(failures.values());
    }
}
