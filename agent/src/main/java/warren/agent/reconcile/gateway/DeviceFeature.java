// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.configcheck.PortTable;
import warren.agent.machine.container.AddressPool;
import warren.agent.machine.device.Device;
import warren.agent.machine.device.DeviceSessions;
import warren.agent.machine.device.Devices;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.membership.feature.Registry;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.gateway.DeviceRequests.Grant;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.WorkerLimits;
import warren.control.ClusterContainer;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Diagnosis;
import warren.control.LimitedDeviceRequest;
import warren.control.NewDevice;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Implements `warren device`. Thread-safe. Changes are serialized, so that the checks on a new
/// device still hold when the device is saved.
public record DeviceFeature(
        NodeCore core,
        GatewayStep gateway,
        NetworkChoice choice,
        AddressPool addresses,
        ReconcileLoop reconciler)
        implements Feature {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// How long to wait for the devices' port to become free. The process that served the last
    /// device may still be exiting.
    private static final long PORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.DEVICES, _ -> list());
        registry.addRoute(Routes.ADD_DEVICE, request -> add(unlimited(request)));
        registry.addRoute(Routes.ADD_LIMITED_DEVICE, this::add);
        registry.addRoute(Routes.REMOVE_DEVICE, this::remove);
        registry.addRoute(Routes.ADD_DEVICE_IF_NEEDED, request -> addIfNeeded(unlimited(request)));
        registry.addRoute(Routes.ADD_LIMITED_DEVICE_IF_NEEDED, this::addIfNeeded);
        registry.addRoute(Routes.REMOVE_DEVICE_IF_NEEDED, this::removeIfNeeded);
        registry.addFindings(Check.CONTAINERS, gateway::problems);
        registry.addMetrics(new DeviceMetrics(core, gateway.sessions)::addTo);
    }

    public DeviceChecks checks() {
        return new DeviceChecks(
                core.host(),
                gateway.sessions,
                gateway.endpoints,
                () -> reconciler.run(gateway::observe),
                port());
    }

    private static LimitedDeviceRequest unlimited(DeviceRequest request) {
        return new LimitedDeviceRequest(request, List.of(), null);
    }

    /// Adds a device. A failed request changes nothing.
    private synchronized NewDevice add(LimitedDeviceRequest limited) throws IOException {
        DeviceRequest request = limited.device();
        core.rejoiner().requireMember();
        String name = newName(request);
        Duration ttl = DeviceRequests.ttl(request);
        if (!request.noDns() && core.filter().missing().contains(NftFeature.MASQUERADE)) {
            throw RefusedException.of(
                    "this kernel has no NAT, which DNS for devices needs", "use --no-dns");
        }
        GatewayEndpoint endpoint = GatewayEndpoint.of(request.endpoint(), core);
        PrivateKey generated = new PrivateKey(Devices.randomKey(core.host().random()));
        try {
            String given = request.publicKey();
            PublicKey key =
                    given == null
                            ? new X25519().publicKey(generated)
                            : DeviceRequests.publicKey(given);
            Grant grant = DeviceRequests.grant(limited, choice);
            requireRoom(name, key, grant.networks());

            PublicKey gatewayKey = gatewayKey();
            Device device = admit(name, key, grant, ttl);
            return describe(
                    device, given == null ? generated : null, grant, gatewayKey, endpoint, request);
        } finally {
            generated.destroy();
        }
    }

    /// A device that exists keeps its expiry, and gets its file again.
    private synchronized Outcome<NewDevice> addIfNeeded(LimitedDeviceRequest limited)
            throws IOException {
        DeviceRequest request = limited.device();
        List<Device> existing = find(newName(request));
        if (existing.isEmpty()) {
            return Outcome.changed(add(limited));
        }
        Grant grant = DeviceRequests.grant(limited, choice);
        DeviceRequests.requireSame(request, grant, existing);
        GatewayEndpoint endpoint = GatewayEndpoint.of(request.endpoint(), core);
        return Outcome.unchanged(
                describe(existing.getFirst(), null, grant, gatewayKey(), endpoint, request));
    }

    private String newName(DeviceRequest request) throws RefusedException {
        WorkerLimits limits = core.saved().own().content().limits();
        if (limits != null && limits.devices() == null) {
            throw Diagnosis.of("this node is a worker, and its invitation allows no devices")
                    .fix("run this command on an admin")
                    .refusal();
        }
        // Reports show the name with the worker's suffix, so users may type that too.
        String typed = request.name();
        String name =
                qualified(
                        DeviceRequests.name(
                                limits != null && limits.isDevice(typed)
                                        ? typed.substring(0, typed.indexOf('.'))
                                        : typed));
        if (name.length() > NamedAddress.MAX_LENGTH) {
            throw RefusedException.of(name + " is too long for a name", "choose a shorter one");
        }
        return name;
    }

    /// On a worker, the device `laptop` is named `laptop.SUFFIX`.
    private String qualified(String name) {
        WorkerLimits limits = core.saved().own().content().limits();
        return limits == null || limits.devices() == null || name.contains(".")
                ? name
                : name + "." + limits.devices();
    }

    private List<Device> find(String name) throws IOException {
        return reconciler.call(() -> gateway.devices.find(qualified(name)));
    }

    private PublicKey gatewayKey() throws IOException {
        return reconciler.call(() -> new X25519().publicKey(gateway.devices.key()));
    }

    private NewDevice describe(
            Device device,
            @Nullable PrivateKey generated,
            Grant grant,
            PublicKey gatewayKey,
            GatewayEndpoint endpoint,
            DeviceRequest request) {
        var file =
                new WgQuickFile(
                        device,
                        generated,
                        grant.networks().stream().map(ContainerNetwork::prefix).toList(),
                        request.noDns() ? null : Names.DOMAIN,
                        gatewayKey,
                        endpoint.address());
        List<String> warnings = new ArrayList<>(endpoint.warnings());
        if (!request.noDns()) {
            dnsProblems().map(Diagnosis::line).forEach(warnings::add);
        }
        if (grant.reach() != null) {
            warnings.addAll(choice.warnings(grant.reach(), grant.networks()));
        }
        return new NewDevice(status(device), file.text(), warnings);
    }

    private Stream<Diagnosis> dnsProblems() {
        return Stream.concat(
                Stream.ofNullable(choice.names().deviceProblem()),
                core.filter().drops().stream().filter(ProblemCode.FIREWALL_DROPS_DNS::matches));
    }

    private int port() {
        return core.config().get(Settings.DEVICE_PORT);
    }

    private void requireRoom(String name, PublicKey key, List<ContainerNetwork> networks)
            throws IOException {
        reconciler.run(() -> gateway.devices.requireAddable(name, key, networks.size()));
        for (ContainerNetwork network : networks) {
            choice.requireUnused(name, network);
        }
        if (networks.size() > 1 && core.filter().missing().contains(NftFeature.PORT_REWRITING)) {
            throw RefusedException.of(
                    "this kernel does not let nftables rewrite packets, which a device on several networks needs",
                    "add one device for each network");
        }
        Diagnosis conflict = new PortTable(core.config()).devicePortConflict();
        if (conflict != null) {
            throw RefusedException.of(conflict.cause(), conflict.remedy());
        }
        if (core.map().get().local().devices().isEmpty()
                && !core.host().await(this::isPortFree, POLL_NANOS, PORT_NANOS)) {
            throw RefusedException.of(
                    "UDP " + port() + " is in use by " + PortHolder.UDP.name(port()),
                    "free it, or " + PortTable.DEVICE_PORT_REMEDY);
        }
    }

    private boolean isPortFree() {
        try {
            core.host().refuseTakenTunnelPort(port());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Reserves the addresses, then saves and connects the device. Rolls back if a step fails. The
    /// caller must do nothing afterwards that can fail, because the device's private key would be
    /// lost.
    private Device admit(String name, PublicKey key, Grant grant, @Nullable Duration ttl)
            throws IOException {
        List<String> allocations = new ArrayList<>(List.of(Device.allocation(name)));
        try {
            ContainerNetwork first = grant.networks().getFirst();
            IpAddress address = addresses.reserve(allocations.getFirst(), first.wish(null));
            Device device =
                    new Device(
                            name,
                            key,
                            new PresharedKey(Devices.randomKey(core.host().random())),
                            address,
                            choice.names().title(first),
                            ttl == null ? null : DeviceRequests.expiry(core.host().instant(), ttl),
                            address,
                            grant.reach());
            List<Device> attachments = new ArrayList<>(List.of(device));
            for (ContainerNetwork further : grant.networks().subList(1, grant.networks().size())) {
                String title = choice.names().title(further);
                allocations.add(Device.allocation(name, title));
                attachments.add(
                        device.on(
                                title,
                                addresses.reserve(allocations.getLast(), further.wish(null))));
            }
            reconciler.run(() -> connect(attachments));
            return device;
        } catch (IOException e) {
            try {
                reconciler.runEvenIfLate(() -> rollBack(name, allocations));
            } catch (IOException late) {
                e.addSuppressed(late);
            }
            throw e;
        }
    }

    /// Runs on the reconcile loop, and so after any step of [#admit] that has timed out.
    private void rollBack(String name, List<String> allocations) throws IOException {
        if (gateway.devices.all().stream().anyMatch(it -> it.name().equals(name))) {
            DeviceStatus _ = disconnect(name);
        } else {
            for (String allocation : allocations) {
                addresses.release(allocation);
            }
        }
    }

    /// Runs on the reconcile loop.
    private void connect(List<Device> attachments) throws IOException {
        gateway.devices.add(attachments);
        reconciler.passNow();
        Diagnosis problem = reconciler.obstacle(gateway.tunnelProblem());
        if (problem != null) {
            throw RefusedException.of(
                    "cannot add the device: " + problem.cause(), problem.remedy());
        }
    }

    private List<DeviceStatus> list() throws IOException {
        List<Device> all = core.map().get().local().devices();
        Diagnosis problem = gateway.fileProblem();
        if (all.isEmpty() && problem != null) {
            throw RefusedException.of(problem.cause(), problem.remedy());
        }
        if (!all.isEmpty()) {
            reconciler.run(gateway::observe);
        }
        return all.stream().map(this::status).toList();
    }

    /// The device has no access when this returns.
    private synchronized DeviceStatus remove(DeviceRef request) throws IOException {
        DeviceStatus removed = disconnect(qualified(request.name()));
        requireRemovalsDone();
        return removed;
    }

    private synchronized Outcome<DeviceStatus> removeIfNeeded(DeviceRef request)
            throws IOException {
        if (!find(request.name()).isEmpty()) {
            return Outcome.changed(remove(request));
        }
        requireRemovalsDone(); // an earlier attempt may have failed halfway
        refuseIfListedElsewhere(request.name());
        return Outcome.unchanged(null);
    }

    /// Success would suggest that the device has no access. A node of version 0.3.0 does not say
    /// whether a name belongs to a device or to a container.
    private void refuseIfListedElsewhere(String name) throws RefusedException {
        List<ClusterContainer> listed = choice.onOtherNodes(name);
        if (!listed.isEmpty()) {
            throw RefusedException.of(
                    "this node has no device with that name, but %s has a device or container named %s"
                            .formatted(listed.getFirst().node(), listed.getFirst().name()),
                    "remove a device on its gateway");
        }
    }

    private void requireRemovalsDone() throws IOException {
        Diagnosis problem = gateway.removalProblem();
        if (problem != null) {
            throw new IOException(problem.line());
        }
    }

    /// Removes a device and runs a full pass, even if the caller stops waiting.
    private DeviceStatus disconnect(String name) throws IOException {
        return reconciler.callEvenIfLate(
                () -> {
                    DeviceStatus removed = status(gateway.devices.remove(name));
                    reconciler.passNow();
                    return removed;
                });
    }

    private DeviceStatus status(Device device) {
        DeviceSessions.Session session = gateway.sessions.of(device);
        Endpoint endpoint = session.endpoint();
        return new DeviceStatus(
                device.name(),
                device.address().toString(),
                device.network(),
                device.publicKey().toBase64(),
                endpoint == null ? null : endpoint.withoutSource().toString(),
                session.ageSeconds(core.host().instant()),
                session.rxBytes(),
                session.txBytes(),
                Objects.toString(device.expires(), null),
                Objects.toString(device.reach(), null));
    }
}
