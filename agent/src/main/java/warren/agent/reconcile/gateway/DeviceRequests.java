// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.device.Device;
import warren.agent.membership.feature.NodeCore;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.control.DeviceRequest;
import warren.control.Durations;
import warren.control.RefusedException;
import warren.control.text.UserText;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Checks the fields of a request for a new device. Errors never repeat a key, because the user may
/// have given a private key by mistake.
final class DeviceRequests {
    private DeviceRequests() {}

    static String name(DeviceRequest request) throws RefusedException {
        if (!Device.isName(request.name())) {
            throw RefusedException.of(
                    "the device name is invalid",
                    "use up to 63 letters and digits, with dashes between them");
        }
        return request.name();
    }

    static PublicKey publicKey(String text) throws RefusedException {
        String hint = "give the device's public key, as `wg pubkey` prints it";
        PublicKey key;
        try {
            key = PublicKey.ofBase64(UserText.value(text));
        } catch (IllegalArgumentException e) {
            throw RefusedException.of("the public key is malformed: " + e.getMessage(), hint);
        }
        byte[] bytes = key.toBytes();
        // No valid public key has the top bit set, and a point of small order fails every
        // handshake.
        if (bytes[X25519.LENGTH - 1] < 0
                || !new X25519().agree(bytes, bytes, new byte[X25519.LENGTH])) {
            throw RefusedException.of("that is not a WireGuard public key", hint);
        }
        return key;
    }

    static @Nullable Duration ttl(DeviceRequest request) throws RefusedException {
        Long seconds = request.ttlSeconds();
        if (seconds != null && (seconds < 1 || seconds > Durations.MAX.toSeconds())) {
            throw RefusedException.of(
                    "the time to live must be from 1s to " + Durations.MAX.toDays() + "d", null);
        }
        return seconds == null ? null : Duration.ofSeconds(seconds);
    }

    /// Refuses a repeated request unless it describes the existing device.
    static void requireSame(DeviceRequest request, ContainerNetwork network, Device existing)
            throws RefusedException {
        String given = request.publicKey();
        String difference;
        if (given == null) {
            difference = ", whose file cannot be shown again without --public-key";
        } else if (!publicKey(given).equals(existing.publicKey())) {
            difference = " with another key";
        } else if (!network.isUsable(existing.address())) {
            difference = " on network " + existing.network();
        } else if ((ttl(request) == null) != (existing.expires() == null)) {
            difference = existing.expires() == null ? " without --ttl" : " with --ttl";
        } else {
            return;
        }
        throw RefusedException.of(
                "this node already has a device named " + existing.name() + difference,
                "choose another name, or run `warren device remove " + existing.name() + "`");
    }

    /// The time at which a device expires, rounded up to a whole second.
    static Instant expiry(Instant now, Duration ttl) {
        return now.plus(ttl).plusSeconds(1).minusNanos(1).truncatedTo(ChronoUnit.SECONDS);
    }

    /// @param text a network's name or subnet; null for the default network
    static ContainerNetwork network(@Nullable String text, NodeCore core) throws RefusedException {
        OverlayNetwork overlay = core.cluster().network();
        NetworkTable table = core.gossip().networks().table();
        if (text == null || text.equals(Names.COMMON_NETWORK) || text.equals(overlay.toString())) {
            return overlay.common();
        }
        NetworkEntry.Definition named = definition(text, table);
        if (named == null && text.equalsIgnoreCase(Names.COMMON_NETWORK)) {
            return overlay.common();
        }
        if (named != null) {
            if (table.conflict(named) != null) {
                throw RefusedException.of(
                        "network " + text + " is disabled, because another has its subnet",
                        "see `warren network list`");
            }
            return new ContainerNetwork(overlay, named.subnet());
        }
        int number = overlay.isolatedNumber(text);
        if (number == 0) {
            throw RefusedException.of(
                    "there is no network named " + text,
                    "give a name from `warren network list`, or an isolated subnet");
        }
        return new ContainerNetwork(overlay, number);
    }

    /// The network with exactly this name, or else the only network whose name matches if case is
    /// ignored.
    private static NetworkEntry.@Nullable Definition definition(String name, NetworkTable table) {
        if (table.get(name) instanceof NetworkEntry.Definition exact) {
            return exact;
        }
        List<NetworkEntry.Definition> similar =
                table.definitions().stream()
                        .filter(it -> it.name().equalsIgnoreCase(name))
                        .toList();
        return similar.size() == 1 ? similar.getFirst() : null;
    }
}
