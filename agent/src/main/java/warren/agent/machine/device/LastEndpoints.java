// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.HostPort;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;

/// Where each device last connected from, in memory and on disk. The file is only a cache: without
/// it, devices take longer to reconnect after a reboot. Confined to the reconcile loop, except for
/// [#of].
public final class LastEndpoints {

    /// Limits the writes that a roaming device can cause.
    private static final long SAVE_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final StateFile<Map<PublicKey, Endpoint>> file;
    private volatile Map<PublicKey, Endpoint> current;

    private long nextSaveNanos;

    public LastEndpoints(StateDirectory directory, long nowNanos) {
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.DEVICE_ENDPOINTS,
                        Map.of(),
                        LastEndpoints::parse,
                        LastEndpoints::encode);
        this.current = file.loadOrEmpty();
        this.nextSaveNanos = nowNanos;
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
        if (!file.has(next) && (addedOrRemoved || nowNanos - nextSaveNanos >= 0)) {
            nextSaveNanos = nowNanos + SAVE_GAP_NANOS;
            file.trySave(next);
        }
    }

    static byte[] encode(Map<PublicKey, Endpoint> endpoints) {
        return StateFile.encodeLines(endpoints, PublicKey::toBase64);
    }

    /// @throws IllegalArgumentException if the file is damaged
    static Map<PublicKey, Endpoint> parse(byte[] file) {
        return StateFile.parseLines(file, PublicKey::ofBase64, LastEndpoints::endpoint);
    }

    private static Endpoint endpoint(String text) {
        HostPort at = HostPort.parse(text, 0);
        return Endpoint.of(IpAddress.parse(at.host()), at.port());
    }
}
