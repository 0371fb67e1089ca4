// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.device.Device;
import warren.agent.machine.device.DeviceSessions;
import warren.agent.machine.device.LastEndpoints;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.host.PingBurst;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.Diagnosis;
import warren.net.Endpoint;

/// Checks the devices of this node. Changes nothing. Thread-safe; blocks for up to a second.
///
/// @param observe brings the sessions up to date
/// @param port the UDP port for devices
public record DeviceChecks(
        Host host, DeviceSessions sessions, LastEndpoints endpoints, Loop.Task observe, int port) {
    /// Short enough to leave time for the response to the node that requested the check.
    private static final Duration PING_TIMEOUT = Duration.ofMillis(500);

    /// A device as its gateway sees it.
    ///
    /// @param connected the description of the device to show if there is no problem
    public record State(String connected, @Nullable Diagnosis finding) {}

    /// @param testable whether the device accepts packets from this node's address
    /// @param target whether the device is the destination, and so has to answer pings. A device
    ///     that only sends traffic may ignore pings
    /// @param pathMtu of the rest of the path, which limits the packets that the device exchanges
    public State state(Device device, boolean testable, boolean target, int pathMtu)
            throws IOException {
        observe.run();
        DeviceSessions.Session session = sessions.of(device);
        String title = "device " + device.name() + " (" + device.address() + ")";
        Long age = session.ageSeconds(host.instant());
        String connected = title + " had a handshake " + age + " s ago";
        Diagnosis problem = null;
        Endpoint last = endpoints.of(device);
        if (age == null && last != null) {
            problem = lostInRestart(title, last, port);
        } else if (!session.isConnected(host.instant())) {
            String since = age == null ? "" : " for " + age / 60 + " min";
            problem = notConnected(title + " has not connected" + since, port);
        } else if (testable) {
            PingBurst burst = PingBurst.send(host, device.address(), PING_TIMEOUT);
            if (burst.replies() == 0 && !target) {
                return new State(
                        connected + "; it ignores pings, or its tunnel has been off since then",
                        null);
            }
            if (burst.limited()) { // further pings would be dropped too
                return new State(connected + "; it limits the rate of pings", null);
            }
            int size = Math.min(pathMtu, NodeNetwork.DEVICE_MTU);
            if (!burst.passed() || !host.answersLargePings(device.address(), size, PING_TIMEOUT)) {
                problem = losesPings(device.name(), burst, size).because(connected);
            }
        }
        return new State(connected, problem);
    }

    /// @param burst the small pings. If they have passed, the large pings were lost
    /// @param size of the large pings
    static Diagnosis losesPings(String device, PingBurst burst, int size) {
        if (burst.replies() == 0) {
            return ProblemCode.DEVICE_UNREACHABLE
                    .of(device + " does not answer pings")
                    .fix("check that the device is awake, and that its tunnel is on")
                    .fix("allow incoming packets in the device's firewall");
        }
        if (burst.showsLoss()) {
            return ProblemCode.DEVICE_UNREACHABLE.of(
                    burst.describe(device),
                    "look for packet loss between the device and its gateway");
        }
        return ProblemCode.DEVICE_UNREACHABLE.of(
                "%s answers small pings, but none of %d bytes".formatted(device, size),
                "let UDP packets of 1360 bytes (1280 plus tunnel headers) pass between the device and its gateway");
    }

    static Diagnosis lostInRestart(String title, Endpoint last, int port) {
        return notConnected(title + " has not reconnected", port)
                .because("its gateway's tunnel has restarted")
                .because("it last connected from " + last)
                .because("a device whose tunnel is on reconnects within 3 min of the restart");
    }

    private static Diagnosis notConnected(String summary, int port) {
        return ProblemCode.DEVICE_UNREACHABLE
                .of(summary)
                .fix("switch on the device's tunnel")
                .fix(
                        "check that UDP "
                                + port
                                + " at the `Endpoint` in the device's file reaches its gateway");
    }

    /// Checks the UDP port for devices. Only a device's handshake proves that the port is
    /// reachable.
    public CheckResult port(List<Device> devices) {
        long connected =
                devices.stream().filter(it -> sessions.of(it).isConnected(host.instant())).count();
        String count =
                connected + " of " + devices.size() + " devices had a handshake in the last 3 min";
        return connected > 0
                ? CheckResult.passed("UDP " + port, count)
                : CheckResult.inconclusive(
                        "UDP " + port,
                        count + "; this port must be open to them in any upstream firewall");
    }
}
