// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import static warren.agent.base.store.StateFile.elements;
import static warren.agent.base.store.StateFile.optionalElements;
import static warren.agent.base.store.StateFile.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.machine.container.AccessRule;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// The content of `devices.json`. Limited devices have a list of their own, so that version 0.3.0,
/// which would give them full access, ignores them.
///
/// @param node the gateway's ID. An older release's `leave` keeps the file, and its devices must
///     not enter the next cluster
/// @param key the private key of the gateway's interface
/// @param devices each device on its first network, and then on its further networks
record DevicesFile(String node, PrivateKey key, List<Device> devices) {
    private static final String LIMITED = "limitedDevices";

    /// @throws IllegalArgumentException saying what is wrong, without quoting the file
    static DevicesFile parse(byte[] file) {
        try {
            JsonNode root = JsonMapper.shared().readTree(file);
            List<Device> devices =
                    Stream.concat(
                                    elements(root.required("devices")),
                                    optionalElements(root, LIMITED))
                            .flatMap(DevicesFile::attachments)
                            .toList();
            List<Device> first = devices.stream().filter(Device::isFirst).toList();
            requireDistinct(first, "name", it -> it.name().toLowerCase(Locale.ROOT));
            requireDistinct(first, "key", Device::publicKey);
            requireDistinct(devices, "name and network", Device::allocation);
            requireDistinct(devices, "address", Device::address);
            return new DevicesFile(
                    text(root, "node"), PrivateKey.ofBase64(text(root, "privateKey")), devices);
        } catch (JacksonException | DateTimeException _) { // the message may quote a key
            throw new IllegalArgumentException("it is incomplete or malformed");
        }
    }

    private static Stream<Device> attachments(JsonNode tree) {
        Device first = device(tree);
        return Stream.concat(
                Stream.of(first),
                optionalElements(tree, "further")
                        .map(it -> first.on(text(it, "network"), address(it))));
    }

    private static IpAddress address(JsonNode tree) {
        IpAddress address = IpAddress.parse(text(tree, "address"));
        if (!address.isV4()) {
            throw new IllegalArgumentException("a device has an invalid address");
        }
        return address;
    }

    private static Device device(JsonNode tree) {
        String name = text(tree, "name");
        IpAddress address = address(tree);
        if (!Arrays.stream(name.split("\\.", 2)).allMatch(Device::isName)) {
            throw new IllegalArgumentException("a device has an invalid name");
        }
        return new Device(
                name,
                PublicKey.ofBase64(text(tree, "publicKey")),
                PresharedKey.ofBase64(text(tree, "presharedKey")),
                address,
                text(tree, "network"),
                tree.has("expires") ? expiry(text(tree, "expires")) : null,
                address,
                tree.has("reach") ? AccessRule.parse(text(tree, "reach")) : null);
    }

    /// The kernel counts nanoseconds since 1970 in 64 bits.
    private static Instant expiry(String text) {
        Instant time = Instant.parse(text);
        return Instant.ofEpochSecond(
                Math.clamp(time.getEpochSecond(), 0, Long.MAX_VALUE / 1_000_000_000));
    }

    private static void requireDistinct(
            List<Device> devices, String what, Function<Device, Object> property) {
        if (devices.stream().map(property).distinct().count() < devices.size()) {
            throw new IllegalArgumentException("two devices have the same " + what);
        }
    }

    byte[] encode() {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("node", node).put("privateKey", key.toBase64());
        root.putArray("devices");
        Map<String, ObjectNode> byName = new HashMap<>();
        for (Device device : devices) {
            ObjectNode first = byName.get(device.name());
            ObjectNode tree;
            if (first == null) {
                tree = root.withArray(device.reach() == null ? "devices" : LIMITED).addObject();
                write(device, tree);
                byName.put(device.name(), tree);
            } else {
                tree = first.withArray("further").addObject();
            }
            tree.put("address", device.address().toString()).put("network", device.network());
        }
        return JsonMapper.shared().writeValueAsBytes(root);
    }

    private static void write(Device device, ObjectNode tree) {
        tree.put("name", device.name())
                .put("publicKey", device.publicKey().toBase64())
                .put("presharedKey", device.presharedKey().toBase64());
        if (device.expires() != null) {
            tree.put("expires", device.expires().toString());
        }
        if (device.reach() != null) {
            tree.put("reach", device.reach().toString());
        }
    }
}
