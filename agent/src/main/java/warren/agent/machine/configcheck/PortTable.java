// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.SettingValues;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.dns.LinuxDnsListeners;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.kernel.VxlanInterface;
import warren.cluster.gossip.Gossip;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.port.Loopback;
import warren.tunnel.relay.RelayOptions;

/// The ports on which a node listens, now or on demand. Immutable.
public final class PortTable {
    public static final String DEVICE_PORT_REMEDY =
            "set `device-port` in " + AgentConfig.FILE + " and restart the agent";

    private static final String UDP = "UDP";
    private static final String TCP = "TCP";
    private static final int FIRST_UNPRIVILEGED = 1024;
    private static final Endpoint LOCAL_DNS =
            Endpoint.of(IpAddress.parse("127.0.0.1"), LinuxDnsListeners.HOST_PORT);

    /// @param user the setting or feature, as messages name it
    /// @param address null for all addresses
    /// @param exclusive whether sharing the port with an earlier entry makes the settings invalid
    private record Entry(
            String user, String protocol, int port, @Nullable Endpoint address, boolean exclusive) {
        boolean overlaps(Entry other) {
            return protocol.equals(other.protocol)
                    && port == other.port
                    && (address == null || other.address == null || address.equals(other.address));
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private final Entry devices;

    public PortTable(AgentConfig config) {
        this(config.values());
    }

    public PortTable(SettingValues values) {
        entries.add(new Entry("gossip", UDP, Gossip.PORT, null, false));
        entries.add(new Entry("diagnostics", UDP, AgentSocket.PORT, null, false));
        entries.add(new Entry("`port`", UDP, values.get(Settings.PORT), null, true));
        // `port` may equal the default port of a feature that starts on demand, because such a
        // node works as long as the feature is unused.
        if (values.get(Settings.RELAY) > 0) {
            entries.add(new Entry("`relay`", UDP, RelayOptions.PORT, null, false));
        }
        entries.add(new Entry("VXLAN for `trust`", UDP, VxlanInterface.PORT, null, false));
        entries.add(new Entry("WebSocket's loopback port", UDP, Loopback.PORT, null, false));
        entries.add(new Entry("DNS", UDP, LOCAL_DNS.port(), LOCAL_DNS, false));
        entries.add(new Entry("DNS", TCP, LOCAL_DNS.port(), LOCAL_DNS, false));
        int devicePort = values.get(Settings.DEVICE_PORT);
        boolean chosen = devicePort != Settings.DEVICE_PORT.defaultValue();
        devices = new Entry("`device-port`", UDP, devicePort, null, chosen);
        entries.add(devices);
        entries.add(new Entry("`join-port`", TCP, values.get(Settings.JOIN_PORT), null, true));
        addListener("`websocket`", values.get(Settings.WEBSOCKET).orElse(null));
        addListener("`metrics`", values.get(Settings.METRICS).orElse(null));
    }

    private void addListener(String user, @Nullable Endpoint at) {
        if (at != null) {
            boolean wildcard = at.address().toInetAddress().isAnyLocalAddress();
            entries.add(new Entry(user, TCP, at.port(), wildcard ? null : at, true));
        }
    }

    /// The port numbers of both protocols, except those that the kernel never assigns by chance.
    public Set<Integer> numbers() {
        return Set.copyOf(
                entries.stream().map(Entry::port).filter(it -> it >= FIRST_UNPRIVILEGED).toList());
    }

    public int devicePort() {
        return devices.port;
    }

    /// Which other setting or feature has the devices' port; null if none has.
    public @Nullable Diagnosis devicePortConflict() {
        String other = earlierUser(devices);
        return other == null
                ? null
                : ProblemCode.DEVICES_FAILED.of(
                        "UDP " + devices.port + " is in use by Warren's own " + other,
                        DEVICE_PORT_REMEDY);
    }

    /// Two users of a port that cannot be shared. The names of settings are in backticks.
    ///
    /// @param user the setting to change
    public record Collision(String user, String other, String protocol, int port) {
        public String text() {
            return "%s and %s both use %s %s".formatted(user, other, protocol, port);
        }

        public boolean involves(String key) {
            return List.of(user, other).contains("`" + key + "`");
        }
    }

    public List<Collision> collisions() {
        List<Collision> found = new ArrayList<>();
        for (Entry entry : entries) {
            String other = earlierUser(entry);
            if (entry.exclusive && other != null) {
                found.add(new Collision(entry.user, other, entry.protocol, entry.port));
            }
        }
        return found;
    }

    /// @throws IOException naming `file`, and both users of each port that cannot be shared
    public void requireNoCollision(Path file) throws IOException {
        List<String> found =
                collisions().stream().map(it -> it.text() + " (change " + it.user + ")").toList();
        if (!found.isEmpty()) {
            throw new IOException(file + ": invalid settings: " + String.join(", ", found));
        }
    }

    private @Nullable String earlierUser(Entry entry) {
        return entries.subList(0, entries.indexOf(entry)).stream()
                .filter(entry::overlaps)
                .map(Entry::user)
                .findFirst()
                .orElse(null);
    }
}
