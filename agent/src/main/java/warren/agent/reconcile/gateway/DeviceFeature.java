// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
import warren.agent.machine.metrics.Metric;
import warren.agent.machine.metrics.Scrape;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.membership.feature.Registry;
import warren.agent.naming.names.Names;
import warren.cluster.node.ContainerNetwork;
import warren.control.ClusterContainer;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Diagnosis;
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
        Names names,
        AddressPool addresses,
        ReconcileLoop reconciler)
        implements Feature {
    private static final Metric DEVICES =
            Metric.of("warren_devices", "Devices whose gateway is this node");
    private static final Metric DEVICE_INFO =
            Metric.of(
                    "warren_device_info",
                    "The device's address and network",
                    "name",
                    "address",
                    "network");
    private static final Metric DEVICE_RECEIVE_BYTES_TOTAL =
            Metric.of(
                    "warren_device_receive_bytes_total",
                    "WireGuard bytes received from the device",
                    "name");
    private static final Metric DEVICE_TRANSMIT_BYTES_TOTAL =
            Metric.of(
                    "warren_device_transmit_bytes_total",
                    "WireGuard bytes sent to the device",
                    "name");
    private static final Metric DEVICE_LAST_HANDSHAKE_SECONDS =
            Metric.of(
                    "warren_device_last_handshake_seconds",
                    "Unix time of the device's last handshake, or 0",
                    "name");
    private static final Metric DEVICE_EXPIRY_SECONDS =
            Metric.of(
                    "warren_device_expiry_seconds",
                    "Unix time at which the device expires",
                    "name");

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// How long to wait for the first sync after a start, which brings other nodes' networks and
    /// names.
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long to wait for the devices' port to become free. The process that served the last
    /// device may still be exiting.
    private static final long PORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.DEVICES, _ -> list());
        registry.addRoute(Routes.ADD_DEVICE, this::add);
        registry.addRoute(Routes.REMOVE_DEVICE, this::remove);
        registry.addRoute(Routes.ADD_DEVICE_IF_NEEDED, this::addIfNeeded);
        registry.addRoute(Routes.REMOVE_DEVICE_IF_NEEDED, this::removeIfNeeded);
        registry.addFindings(Check.CONTAINERS, gateway::problems);
        registry.addMetrics(this::addMetrics);
    }

    public DeviceChecks checks() {
        return new DeviceChecks(
                core.host(),
                gateway.sessions,
                gateway.endpoints,
                () -> reconciler.run(gateway::observe),
                port());
    }

    /// Adds a device. A failed request changes nothing.
    private synchronized NewDevice add(DeviceRequest request) throws IOException {
        core.rejoiner().requireMember();
        String name = DeviceRequests.name(request);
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
            awaitFirstSync();
            ContainerNetwork network = DeviceRequests.network(request.network(), core);
            requireRoom(name, key, network);

            PublicKey gatewayKey = gatewayKey();
            Device device = admit(name, key, network, ttl);
            return describe(
                    device,
                    given == null ? generated : null,
                    network,
                    gatewayKey,
                    endpoint,
                    request);
        } finally {
            generated.destroy();
        }
    }

    /// A device that exists keeps its expiry, and gets its file again.
    private synchronized Outcome<NewDevice> addIfNeeded(DeviceRequest request) throws IOException {
        Device existing = find(DeviceRequests.name(request));
        if (existing == null) {
            return Outcome.changed(add(request));
        }
        awaitFirstSync();
        ContainerNetwork network = DeviceRequests.network(request.network(), core);
        DeviceRequests.requireSame(request, network, existing);
        GatewayEndpoint endpoint = GatewayEndpoint.of(request.endpoint(), core);
        return Outcome.unchanged(
                describe(existing, null, network, gatewayKey(), endpoint, request));
    }

    private void awaitFirstSync() {
        core.host().await(core.gossip().names()::isCurrent, POLL_NANOS, CATCH_UP_NANOS);
    }

    private @Nullable Device find(String name) throws IOException {
        return reconciler.call(() -> Optional.ofNullable(gateway.devices.find(name))).orElse(null);
    }

    private PublicKey gatewayKey() throws IOException {
        return reconciler.call(() -> new X25519().publicKey(gateway.devices.key()));
    }

    private NewDevice describe(
            Device device,
            @Nullable PrivateKey generated,
            ContainerNetwork network,
            PublicKey gatewayKey,
            GatewayEndpoint endpoint,
            DeviceRequest request) {
        var file =
                new WgQuickFile(
                        device,
                        generated,
                        network.prefix(),
                        request.noDns() ? null : Names.DOMAIN,
                        gatewayKey,
                        endpoint.address());
        List<String> warnings = new ArrayList<>(endpoint.warnings());
        if (!request.noDns()) {
            dnsProblems().map(Diagnosis::line).forEach(warnings::add);
        }
        return new NewDevice(status(device), file.text(), warnings);
    }

    private Stream<Diagnosis> dnsProblems() {
        return Stream.concat(
                Stream.ofNullable(names.deviceProblem()),
                core.filter().drops().stream().filter(ProblemCode.FIREWALL_DROPS_DNS::matches));
    }

    private int port() {
        return core.config().get(Settings.DEVICE_PORT);
    }

    private void requireRoom(String name, PublicKey key, ContainerNetwork network)
            throws IOException {
        reconciler.run(() -> gateway.devices.requireAddable(name, key));
        if (names.isTaken(name, network)) { // DNS would return both addresses
            throw RefusedException.of(
                    "a container, node or device on this network is already named " + name,
                    "choose another name");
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

    /// Reserves an address, then saves and connects the device. Rolls back if a step fails. The
    /// caller must do nothing afterwards that can fail, because the device's private key would be
    /// lost.
    private Device admit(
            String name, PublicKey key, ContainerNetwork network, @Nullable Duration ttl)
            throws IOException {
        try {
            IpAddress address = addresses.reserve(Device.allocation(name), network.wish(null));
            Device device =
                    new Device(
                            name,
                            key,
                            new PresharedKey(Devices.randomKey(core.host().random())),
                            address,
                            names.title(network),
                            ttl == null ? null : DeviceRequests.expiry(core.host().instant(), ttl));
            reconciler.run(() -> connect(device));
            return device;
        } catch (IOException e) {
            try {
                reconciler.runEvenIfLate(() -> rollBack(name));
            } catch (IOException late) {
                e.addSuppressed(late);
            }
            throw e;
        }
    }

    /// Runs on the reconcile loop, and so after any step of [#admit] that has timed out.
    private void rollBack(String name) throws IOException {
        if (gateway.devices.all().stream().anyMatch(it -> it.name().equals(name))) {
            DeviceStatus _ = disconnect(name);
        } else {
            addresses.release(Device.allocation(name));
        }
    }

    /// Runs on the reconcile loop.
    private void connect(Device device) throws IOException {
        gateway.devices.add(device);
        reconciler.passNow();
        Diagnosis problem =
                Stream.concat(
                                Stream.ofNullable(gateway.tunnelProblem()),
                                reconciler.problems().stream().filter(DeviceFeature::blocksDevices))
                        .findFirst()
                        .orElse(null);
        if (problem != null) {
            throw RefusedException.of(
                    "cannot add the device: " + problem.cause(), problem.remedy());
        }
    }

    private static boolean blocksDevices(Diagnosis problem) {
        return ProblemCode.impact(problem) == ProblemCode.Impact.TUNNEL
                || ProblemCode.RULESET_OUTDATED.matches(problem);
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
        DeviceStatus removed = disconnect(request.name());
        requireRemovalsDone();
        return removed;
    }

    private synchronized Outcome<DeviceStatus> removeIfNeeded(DeviceRef request)
            throws IOException {
        if (find(request.name()) != null) {
            return Outcome.changed(remove(request));
        }
        requireRemovalsDone(); // an earlier attempt may have failed halfway
        refuseIfListedElsewhere(request.name());
        return Outcome.unchanged(null);
    }

    /// Success would suggest that the device has no access. Gossip does not say whether a name
    /// belongs to a device or to a container.
    private void refuseIfListedElsewhere(String name) throws RefusedException {
        awaitFirstSync();
        for (ClusterContainer listed : names.containers()) {
            if (listed.name().equalsIgnoreCase(name)
                    && !listed.nodeId().equals(core.self().toString())) {
                throw RefusedException.of(
                        "this node has no device with that name, but "
                                + listed.node()
                                + " has a device or container named "
                                + listed.name(),
                        "remove a device on its gateway");
            }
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
                Objects.toString(device.expires(), null));
    }

    private void addMetrics(Scrape scrape) {
        List<Device> all = core.map().get().local().devices();
        scrape.add(DEVICES, all.size());
        if (core.config().get(Settings.METRICS_PER_PEER)) {
            all.forEach(device -> addDevice(scrape, device));
        }
    }

    private void addDevice(Scrape scrape, Device device) {
        String name = device.name();
        DeviceSessions.Session session = gateway.sessions.of(device);
        Instant handshake = Objects.requireNonNullElse(session.handshake(), Instant.EPOCH);
        scrape.info(DEVICE_INFO, name, device.address().toString(), device.network());
        scrape.add(DEVICE_RECEIVE_BYTES_TOTAL, session.rxBytes(), name);
        scrape.add(DEVICE_TRANSMIT_BYTES_TOTAL, session.txBytes(), name);
        scrape.add(DEVICE_LAST_HANDSHAKE_SECONDS, handshake.getEpochSecond(), name);
        if (device.expires() != null) {
            scrape.add(DEVICE_EXPIRY_SECONDS, device.expires().getEpochSecond(), name);
        }
    }
}
