// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.api.DeviceApi;
import warren.agent.attach.Attachments;
import warren.agent.config.AgentConfig;
import warren.agent.device.Device;
import warren.agent.device.DeviceSessions;
import warren.agent.device.Devices;
import warren.agent.device.gateway.GatewayStep;
import warren.agent.device.gateway.WgQuickFile;
import warren.agent.firewall.NftFeature;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.kernel.PortHolder;
import warren.agent.map.LiveMap;
import warren.agent.member.GossipLoop;
import warren.agent.member.Rejoiner;
import warren.agent.names.Names;
import warren.agent.port.PortTable;
import warren.agent.problem.ProblemCode;
import warren.agent.problem.Refusal;
import warren.agent.reconcile.Reconciler;
import warren.agent.store.SettingsFile;
import warren.cluster.node.ContainerNetwork;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.Finding;
import warren.control.NewDevice;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Implements `warren device`. Thread-safe. Changes are serialized, so that a check still holds
/// when its device is saved.
record DeviceApiHandler(
        Host host,
        AgentConfig config,
        LiveMap map,
        GossipLoop gossip,
        Rejoiner rejoiner,
        SettingsFile settings,
        Names names,
        PacketFilter filter,
        Attachments attachments,
        Reconciler reconciler,
        GatewayStep gateway,
        Devices devices,
        DeviceSessions sessions)
        implements DeviceApi {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// For the first sync after a start, which brings other nodes' networks and names.
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The process that served the last device may still be exiting.
    private static final long PORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Override
    public synchronized NewDevice add(DeviceRequest request) throws IOException {
        rejoiner.requireMember();
        String name = DeviceRequests.name(request);
        Duration ttl = DeviceRequests.ttl(request);
        if (!request.noDns() && filter.missing().contains(NftFeature.MASQUERADE)) {
            throw Refusal.of("this kernel has no NAT, which DNS for devices needs", "use --no-dns");
        }
        GatewayEndpoint endpoint =
                GatewayEndpoint.of(
                        request.endpoint(),
                        map.get(),
                        !settings.current().endpoints().isEmpty(),
                        config);
        PrivateKey generated = new PrivateKey(Devices.randomKey(host.random()));
        try {
            String given = request.publicKey();
            PublicKey key =
                    given == null
                            ? new X25519().publicKey(generated)
                            : DeviceRequests.publicKey(given);
            host.await(gossip.names()::isCurrent, POLL_NANOS, CATCH_UP_NANOS);
            ContainerNetwork network =
                    DeviceRequests.network(
                            request.network(),
                            map.get().cluster().network(),
                            gossip.networks().table());
            requireRoom(name, key, network);

            PublicKey gatewayKey = reconciler.call(() -> new X25519().publicKey(devices.key()));
            Device device = admit(name, key, network, ttl);
            var file =
                    new WgQuickFile(
                            device,
                            given == null ? generated : null,
                            network.prefix(),
                            request.noDns() ? null : Names.DOMAIN,
                            gatewayKey,
                            endpoint.address());
            List<String> warnings = new ArrayList<>(endpoint.warnings());
            if (!request.noDns()) {
                dnsProblems().map(Finding::line).forEach(warnings::add);
            }
            return new NewDevice(status(device), file.text(), warnings);
        } finally {
            generated.destroy();
        }
    }

    private Stream<Finding> dnsProblems() {
        return Stream.concat(
                Stream.ofNullable(names.deviceProblem()),
                filter.drops().stream().filter(ProblemCode.FIREWALL_DROPS_DNS::matches));
    }

    private int port() {
        return config.services().devicePort();
    }

    private void requireRoom(String name, PublicKey key, ContainerNetwork network)
            throws IOException {
        reconciler.run(() -> devices.requireAddable(name, key));
        if (names.isTaken(name, network)) { // DNS would return both addresses
            throw Refusal.of(
                    "a container, node or device on this network is already named " + name,
                    "choose another name");
        }
        Finding conflict = new PortTable(config).devicePortConflict();
        if (conflict != null) {
            throw Refusal.of(conflict.cause(), conflict.remedy());
        }
        if (map.get().local().devices().isEmpty()
                && !host.await(this::isPortFree, POLL_NANOS, PORT_NANOS)) {
            throw Refusal.of(
                    "UDP " + port() + " is in use by " + PortHolder.UDP.name(port()),
                    "free it, or " + PortTable.DEVICE_PORT_REMEDY);
        }
    }

    private boolean isPortFree() {
        try {
            host.refuseTakenTunnelPort(port());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Leaves nothing behind unless the device can connect. No step that can fail may follow,
    /// because the device's private key would be lost.
    private Device admit(
            String name, PublicKey key, ContainerNetwork network, @Nullable Duration ttl)
            throws IOException {
        try {
            IpAddress address = attachments.reserve(Device.allocation(name), network.wish(null));
            Device device =
                    new Device(
                            name,
                            key,
                            new PresharedKey(Devices.randomKey(host.random())),
                            address,
                            names.title(network),
                            ttl == null ? null : DeviceRequests.expiry(host.instant(), ttl));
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
        if (devices.all().stream().anyMatch(it -> it.name().equals(name))) {
            Device _ = reconciler.removeDevice(() -> devices.remove(name));
        } else {
            attachments.release(Device.allocation(name));
        }
    }

    /// Runs on the reconcile loop.
    private void connect(Device device) throws IOException {
        devices.add(device);
        reconciler.passNow();
        Finding problem =
                Stream.concat(
                                Stream.ofNullable(gateway.tunnelProblem()),
                                reconciler.problems().stream()
                                        .filter(DeviceApiHandler::blocksDevices))
                        .findFirst()
                        .orElse(null);
        if (problem != null) {
            throw Refusal.of("cannot add the device: " + problem.cause(), problem.remedy());
        }
    }

    private static boolean blocksDevices(Finding problem) {
        return ProblemCode.impact(problem) == ProblemCode.Impact.TUNNEL
                || ProblemCode.RULESET_OUTDATED.matches(problem);
    }

    @Override
    public List<DeviceStatus> list() throws IOException {
        List<Device> all = map.get().local().devices();
        Finding problem = gateway.fileProblem();
        if (all.isEmpty() && problem != null) {
            throw Refusal.of(problem.cause(), problem.remedy());
        }
        if (!all.isEmpty()) {
            reconciler.run(gateway::observe);
        }
        return all.stream().map(this::status).toList();
    }

    @Override
    public synchronized DeviceStatus remove(DeviceRef request) throws IOException {
        DeviceStatus removed =
                reconciler.removeDevice(() -> status(devices.remove(request.name())));
        Finding problem = gateway.removalProblem();
        if (problem != null) {
            throw new IOException(problem.line());
        }
        return removed;
    }

    private DeviceStatus status(Device device) {
        DeviceSessions.Session session = sessions.of(device);
        Endpoint endpoint = session.endpoint();
        return new DeviceStatus(
                device.name(),
                device.address().toString(),
                device.network(),
                device.publicKey().toBase64(),
                endpoint == null ? null : endpoint.withoutSource().toString(),
                session.ageSeconds(host.instant()),
                session.rxBytes(),
                session.txBytes(),
                Objects.toString(device.expires(), null));
    }
}
