// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.configcheck.PortTable;
import warren.agent.machine.container.Containers;
import warren.agent.machine.device.Device;
import warren.agent.machine.device.DeviceProblems;
import warren.agent.machine.device.DeviceSessions;
import warren.agent.machine.device.Devices;
import warren.agent.machine.device.LastEndpoints;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.InterfaceWriter;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.TunnelLink;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.LocalState;
import warren.control.Diagnosis;
import warren.linux.route.Link;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.PeerState;

/// Keeps the map's devices current, and runs their WireGuard interface while the node has devices.
/// Failures of this step affect only devices, so they do not fail a pass. Confined to the reconcile
/// loop, except for the methods that return problems.
public final class GatewayStep {
    private static final Logger LOG = System.getLogger(GatewayStep.class.getName());

    private final Host host;
    private final Kernel kernel;
    private final LiveMap map;
    final Devices devices;
    final DeviceSessions sessions = new DeviceSessions();
    final LastEndpoints endpoints;
    private final GatewayPeers peers;
    private final int port;
    private final int tunnelPort;
    private final @Nullable Diagnosis portConflict;
    private final Tunnel tunnel;

    private volatile @Nullable Diagnosis fileProblem;
    private volatile @Nullable Diagnosis tunnelProblem;

    /// Whether the interface may still have the peer of a device that was removed or has expired.
    private volatile boolean revoking;

    public GatewayStep(NodeCore core, Containers containers) throws IOException {
        PortTable ports = new PortTable(core.config());
        this.host = core.host();
        this.kernel = core.kernel();
        this.map = core.map();
        this.devices =
                new Devices(core.files().directory(), containers, core.self(), host.random());
        this.endpoints = new LastEndpoints(core.files().directory(), host.nanoTime());
        this.peers = new GatewayPeers(endpoints);
        this.port = ports.devicePort();
        this.tunnelPort = core.config().tunnelPort();
        this.portConflict = ports.devicePortConflict();
        this.tunnel = host.tunnel().forDevices();
        publish(); // a request may load the ruleset before the first pass
    }

    /// Puts the devices that have not expired into the map.
    public void publish() {
        try {
            devices.refresh(host.instant());
            fileProblem = null;
        } catch (IOException e) {
            fileProblem = DeviceProblems.updateFailed(e);
        }
        revoking |= !Set.copyOf(devices.all()).containsAll(map.get().local().devices());
        map.update(local -> local.withDevices(devices.all()));
    }

    /// Whether a full pass is needed at once.
    public boolean isDue() {
        return tunnel.isReplacing() || devices.anyHasExpired(host.instant());
    }

    /// Whether a later pass has to try again.
    public boolean isWaiting() {
        return fileProblem != null || tunnelProblem != null;
    }

    /// Starts, configures or stops the devices' interface.
    public void apply(Snapshot snapshot) {
        try {
            if (map.get().local().devices().isEmpty() || mustYieldPort()) {
                stop(snapshot.link(NodeNetwork.DEVICE_LINK));
            } else {
                TunnelLink link = new TunnelLink(tunnel, kernel);
                link.prepare(snapshot, devices.key());
                Link _ = link.mark(snapshot, tunnel.ensure());
                configure();
            }
            tunnelProblem = mustYieldPort() ? portConflict : null;
            revoking = false;
        } catch (IOException e) {
            tunnelProblem = DeviceProblems.updateFailed(e);
        }
    }

    /// If `port` is set to the devices' port, the node's own tunnel takes precedence.
    private boolean mustYieldPort() {
        return portConflict != null && !map.get().local().devices().isEmpty();
    }

    private void stop(@Nullable Link link) throws IOException {
        recordSessions(List.of());
        if (tunnel.isStarting() || (link != null && Snapshot.isOurs(link))) {
            tunnel.remove();
            deleteLink(); // the tunnel process takes a moment to exit
        }
    }

    private void deleteLink() throws IOException {
        Link link = kernel.link(NodeNetwork.DEVICE_LINK);
        if (link != null && Snapshot.isOurs(link)) {
            kernel.apply(new Change.DeleteLink(link.index()));
        }
    }

    /// Removes revoked peers even if the pass has failed before [#apply]. If a peer cannot be
    /// removed, all devices are disconnected. Also frees the node's tunnel port if the devices'
    /// interface holds that port, because the conflict makes the pass fail.
    public void afterPass(boolean failed) {
        try {
            if (failed && (mustYieldPort() || holdsTunnelPort())) {
                stop(kernel.link(NodeNetwork.DEVICE_LINK));
                tunnelProblem = portConflict;
            }
            if (revoking) {
                apply(kernel.snapshot());
            }
            if (revoking) {
                deleteLink();
                revoking = false;
            }
        } catch (IOException e) {
            tunnelProblem = DeviceProblems.updateFailed(e);
        }
    }

    /// True, for example, after the settings `port` and `device-port` were swapped.
    private boolean holdsTunnelPort() {
        try {
            InterfaceState state = tunnel.state();
            state.destroy();
            return state.listenPort() == tunnelPort;
        } catch (IOException _) {
            return false; // the interface is not running
        }
    }

    /// Why a removed device may still connect, now or after a restart; null if no removed device
    /// can.
    @Nullable Diagnosis removalProblem() {
        return revoking ? tunnelProblem : fileProblem;
    }

    private void configure() throws IOException {
        InterfaceState state = tunnel.state();
        try {
            recordSessions(state.peers());
            List<Device> admitted =
                    map.get().local().admittedDevices().stream().filter(Device::isFirst).toList();
            InterfaceConfig change =
                    InterfaceConfig.unchanged()
                            .withListenPort(port)
                            .withPeers(peers.changes(admitted, state.peers(), host.nanoTime()));
            if (!Objects.equals(devices.key(), state.privateKey())) {
                change = change.withPrivateKey(devices.key());
            }
            InterfaceWriter.apply(tunnel, change);
        } finally {
            state.destroy();
        }
    }

    private void recordSessions(List<PeerState> actual) {
        sessions.update(actual);
        if (fileProblem == null) { // keep the endpoints, as a damaged file may be restored
            endpoints.update(devices.all(), sessions, host.nanoTime());
        }
    }

    /// Reads the devices' handshakes and traffic.
    public void observe() {
        if (map.get().local().devices().isEmpty()) {
            return;
        }
        try {
            InterfaceState state = tunnel.state();
            recordSessions(state.peers());
            state.destroy();
        } catch (IOException e) { // the next pass repairs or reports the failure
            LOG.log(Level.DEBUG, "cannot read the devices reason={0}", e.getMessage());
        }
    }

    /// Why the WireGuard interface does not match the devices; null if it matches.
    @Nullable Diagnosis tunnelProblem() {
        return tunnelProblem;
    }

    /// Why `devices.json` does not match the devices in memory; null if it matches.
    @Nullable Diagnosis fileProblem() {
        return fileProblem;
    }

    List<Diagnosis> problems() {
        List<Diagnosis> found = new ArrayList<>();
        Stream.of(fileProblem, tunnelProblem, tunnel.replacementProblem())
                .flatMap(Stream::ofNullable)
                .forEach(found::add);
        LocalState local = map.get().local();
        for (Device device : local.devices()) {
            if (!local.isAdmitted(device)) {
                found.add(DeviceProblems.addressConflict(device.name(), device.address()));
            }
        }
        return found;
    }
}
