// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.container.Containers;
import warren.cluster.node.NodeId;
import warren.control.ProblemException;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// The devices of this node and its key for them, in memory and on disk. While the file is damaged
/// there are none, and nothing overwrites it or frees their addresses. Confined to the reconcile
/// loop.
public final class Devices {
    private static final Logger LOG = System.getLogger(Devices.class.getName());

    /// They take about a quarter of the address blocks that a node's record can hold.
    public static final int MAX = 1024;

    private final StateDirectory directory;
    private final Containers addresses;
    private final String node;
    /// Each device on its first network, and then on its further networks.
    private final SortedMap<String, List<Device>> byName =
            new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private PrivateKey key;
    private boolean loaded;

    /// The allocations of removed devices that the file still lists.
    private final Set<String> removed = new HashSet<>();

    public Devices(
            StateDirectory directory, Containers addresses, NodeId node, RandomGenerator random) {
        this.directory = directory;
        this.addresses = addresses;
        this.node = node.toString();
        this.key = new PrivateKey(randomKey(random));
    }

    public static byte[] randomKey(RandomGenerator random) {
        byte[] bytes = new byte[X25519.LENGTH];
        random.nextBytes(bytes);
        return bytes;
    }

    /// Sorted by name. A device appears once for each of its networks.
    public List<Device> all() {
        return byName.values().stream().flatMap(List::stream).toList();
    }

    /// The private key of the gateway's interface. It never changes while there are devices.
    public PrivateKey key() {
        return key;
    }

    public boolean anyHasExpired(Instant now) {
        return byName.values().stream().anyMatch(it -> it.getFirst().hasExpired(now));
    }

    /// Reads the file unless that has succeeded, removes expired devices, and repeats a failed
    /// save.
    public void refresh(Instant now) throws IOException {
        load();
        for (Device device : all()) {
            if (device.isFirst() && device.hasExpired(now)) {
                LOG.log(Level.INFO, "device expired name={0}", device.name());
                forget(device);
            }
        }
        if (!removed.isEmpty()) {
            save();
        }
    }

    private void load() throws IOException {
        if (loaded) {
            return;
        }
        DevicesFile file = read();
        if (file != null && file.node().equals(node)) {
            key = file.key();
            file.devices()
                    .forEach(
                            device ->
                                    byName.computeIfAbsent(device.name(), _ -> new ArrayList<>())
                                            .add(device));
        }
        addresses.matchHeld(Device::isAllocation, allocations());
        loaded = true;
    }

    private Map<String, IpAddress> allocations() {
        return all().stream().collect(Collectors.toMap(Device::allocation, Device::address));
    }

    private @Nullable DevicesFile read() throws IOException {
        byte[] file = directory.read(NodeFiles.DEVICES);
        try {
            return file == null ? null : DevicesFile.parse(file);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(
                    DeviceProblems.fileDamaged(directory.path(NodeFiles.DEVICES), e), e);
        }
    }

    /// A device on each of its networks; empty if there is no such device. Ignores case.
    ///
    /// @throws IOException if the file is damaged, because it may list the device
    public List<Device> find(String name) throws IOException {
        load();
        return List.copyOf(byName.getOrDefault(name, List.of()));
    }

    /// Refuses a device that [#add] would not accept.
    public void requireAddable(String name, PublicKey publicKey, int networks) throws IOException {
        load();
        if (!removed.isEmpty()) { // or the name would still have its address, on any network
            save();
        }
        if (byName.containsKey(name)) {
            Device named = find(name).getFirst();
            throw RefusedException.of(
                    "this node already has a device named " + named.name(),
                    "choose another name, or run `warren device remove " + named.name() + "`");
        }
        List<Device> all = all();
        for (Device other : all) {
            if (other.publicKey().equals(publicKey)) {
                throw RefusedException.of(
                        "device " + other.name() + " already has this public key",
                        "give each device its own key");
            }
        }
        if (publicKey.equals(new X25519().publicKey(key))) {
            throw RefusedException.of("that is the gateway's public key", "give the device's own");
        }
        if (all.size() + networks > MAX) {
            throw RefusedException.of(
                    "a node can have at most " + MAX + " devices, counted once for each network",
                    "remove one, or add this one on another node");
        }
    }

    /// Saves a device whose addresses are allocated. If that fails, it is not added.
    ///
    /// @param attachments the device on its first network, and then on its further networks
    public void add(List<Device> attachments) throws IOException {
        Device device = attachments.getFirst();
        requireAddable(device.name(), device.publicKey(), attachments.size());
        byName.put(device.name(), attachments);
        try {
            write();
        } catch (IOException e) {
            byName.remove(device.name());
            throw e;
        }
        LOG.log(Level.INFO, "device added name={0} address={1}", device.name(), device.address());
    }

    /// Removes a device from memory, so that a full disk cannot keep it connected. [#refresh] saves
    /// the change.
    public Device remove(String name) throws IOException {
        Device device = find(name).stream().findFirst().orElse(null);
        if (device == null) {
            throw RefusedException.of(
                    "this node has no device with that name",
                    "run the command on the device's gateway, which `warren device list --all` shows");
        }
        LOG.log(Level.INFO, "device removed name={0}", device.name());
        forget(device);
        return device;
    }

    private void forget(Device device) {
        Objects.requireNonNull(byName.remove(device.name()))
                .forEach(it -> removed.add(it.allocation()));
    }

    /// An address is freed only after its device has left the file.
    private void save() throws IOException {
        try {
            write();
        } catch (IOException e) {
            throw new ProblemException(DeviceProblems.removalNotSaved(e), e);
        }
        for (String allocation : removed) {
            addresses.release(allocation);
        }
        removed.clear();
    }

    private void write() throws IOException {
        if (byName.isEmpty()) {
            directory.delete(NodeFiles.DEVICES);
        } else {
            directory.writeAndWipe(NodeFiles.DEVICES, new DevicesFile(node, key, all()).encode());
        }
    }
}
