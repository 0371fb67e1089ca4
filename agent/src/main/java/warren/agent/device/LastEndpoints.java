// SPDX-License-Identifier: Apache-2.0
package warren.agent.device;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateDirectory;
import warren.cluster.node.HostPort;
import warren.net.Endpoint;
import warren.net.PublicKey;

/// Where each device last connected from, in memory and on disk. The file is only a cache: without
/// it, devices take longer to reconnect after a reboot. Confined to the reconcile loop, except for
/// [#of].
public final class LastEndpoints {
    private static final Logger LOG = System.getLogger(LastEndpoints.class.getName());

    /// Limits the writes that a roaming device can cause.
    private static final long SAVE_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final StateDirectory directory;
    private volatile Map<PublicKey, Endpoint> current;
    private Map<PublicKey, Endpoint> saved;
    private long nextSaveNanos;

    public LastEndpoints(StateDirectory directory, long nowNanos) {
        this.directory = directory;
        this.saved = read(directory);
        this.current = saved;
        this.nextSaveNanos = nowNanos;
    }

    private static Map<PublicKey, Endpoint> read(StateDirectory directory) {
        try {
            byte[] file = directory.read(NodeFiles.DEVICE_ENDPOINTS);
            return file == null ? Map.of() : parse(file);
        } catch (IOException | IllegalArgumentException _) {
            LOG.log(
                    Level.WARNING,
                    "ignoring the damaged {0}",
                    directory.path(NodeFiles.DEVICE_ENDPOINTS));
            return Map.of();
        }
    }

    /// Null if the device is not known to have connected.
    public @Nullable Endpoint of(Device device) {
        return current.get(device.publicKey());
    }

    /// Records the endpoints of devices that have had a handshake, and forgets removed devices.
    public void update(List<Device> devices, DeviceSessions sessions, long nowNanos) {
        Map<PublicKey, Endpoint> next = new HashMap<>();
        for (Device device : devices) {
            DeviceSessions.Session session = sessions.of(device);
            Endpoint endpoint = session.handshake() == null ? of(device) : session.endpoint();
            // A link-local endpoint has an interface index, which a reboot may change.
            if (endpoint != null && endpoint.scopeId() == 0) {
                next.put(device.publicKey(), endpoint.withoutSource());
            }
        }
        boolean addedOrRemoved = !next.keySet().equals(current.keySet());
        current = next;
        if (!next.equals(saved) && (addedOrRemoved || nowNanos - nextSaveNanos >= 0)) {
            nextSaveNanos = nowNanos + SAVE_GAP_NANOS;
            save();
        }
    }

    private void save() {
        try {
            if (current.isEmpty()) {
                directory.delete(NodeFiles.DEVICE_ENDPOINTS);
            } else {
                directory.write(NodeFiles.DEVICE_ENDPOINTS, encode(current));
            }
            saved = current;
        } catch (IOException e) { // `status` reports the directory, and a later update retries
            LOG.log(Level.DEBUG, "device endpoints not saved reason={0}", e.getMessage());
        }
    }

    /// Each line has a public key, a space and an endpoint.
    static byte[] encode(Map<PublicKey, Endpoint> endpoints) {
        return endpoints.entrySet().stream()
                .map(it -> it.getKey().toBase64() + " " + it.getValue() + "\n")
                .collect(Collectors.joining())
                .getBytes(US_ASCII);
    }

    /// @throws IllegalArgumentException if the file is damaged
    static Map<PublicKey, Endpoint> parse(byte[] file) {
        Map<PublicKey, Endpoint> endpoints = new HashMap<>();
        for (String line : new String(file, US_ASCII).lines().toList()) {
            String[] fields = line.split(" ", -1);
            HostPort at = fields.length == 2 ? HostPort.parse(fields[1], 0) : null;
            if (at == null || !at.isLiteral()) {
                throw new IllegalArgumentException("not a key and an endpoint");
            }
            endpoints.put(PublicKey.ofBase64(fields[0]), Endpoint.of(at.address(), at.port()));
        }
        return endpoints;
    }
}
