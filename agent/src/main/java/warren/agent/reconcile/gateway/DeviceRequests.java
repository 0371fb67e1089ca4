// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.gateway;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.device.Device;
import warren.agent.naming.access.NetworkChoice;
import warren.cluster.node.ContainerNetwork;
import warren.control.DeviceRequest;
import warren.control.Durations;
import warren.control.LimitedDeviceRequest;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.control.text.UserText;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Checks the fields of a request for a new device. Errors never repeat a key, because the user may
/// have given a private key by mistake.
final class DeviceRequests {
    private DeviceRequests() {}

    /// What a device may use.
    ///
    /// @param networks not empty
    /// @param reach see [Device#reach]
    record Grant(List<ContainerNetwork> networks, @Nullable AccessRule reach) {
        private boolean hasNetworksOf(List<Device> attachments) {
            return networks.size() == attachments.size()
                    && IntStream.range(0, networks.size())
                            .allMatch(i -> networks.get(i).isUsable(attachments.get(i).address()));
        }
    }

    static Grant grant(LimitedDeviceRequest request, NetworkChoice choice) throws RefusedException {
        AccessRule reach = AccessRule.ofRequest(request.reach());
        choice.awaitFirstSync();
        Set<ContainerNetwork> networks =
                new LinkedHashSet<>(List.of(choice.parse(request.device().network())));
        for (String further : request.furtherNetworks()) {
            networks.add(choice.parse(further));
        }
        if (reach != null && request.device().network() == null && networks.size() == 1) {
            for (String name : reach.names()) {
                choice.requireOnDefaultNetwork(name);
            }
        }
        return new Grant(List.copyOf(networks), reach);
    }

    static String name(String name) throws RefusedException {
        if (!Device.isName(name)) {
            throw RefusedException.of(
                    "the device name is invalid",
                    "use up to 63 letters and digits, with dashes between them");
        }
        return name;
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
    static void requireSame(DeviceRequest request, Grant grant, List<Device> attachments)
            throws RefusedException {
        Device existing = attachments.getFirst();
        String given = request.publicKey();
        String difference;
        if (given == null) {
            difference = ", whose file cannot be shown again without --public-key";
        } else if (!publicKey(given).equals(existing.publicKey())) {
            difference = " with another key";
        } else if (!grant.hasNetworksOf(attachments)) {
            difference =
                    " on network "
                            + NameList.all(attachments.stream().map(Device::network).toList());
        } else if (!Objects.equals(grant.reach(), existing.reach())) {
            difference =
                    existing.reach() == null
                            ? " without --reach"
                            : " that reaches " + existing.reach();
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
}
