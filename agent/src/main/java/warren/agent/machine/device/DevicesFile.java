// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// The content of `devices.json`.
///
/// @param node the gateway's ID. An older release's `leave` keeps the file, and its devices must
///     not enter the next cluster
/// @param key the private key of the gateway's interface
record DevicesFile(String node, PrivateKey key, List<Device> devices) {
    /// @throws IllegalArgumentException saying what is wrong, without quoting the file
    static DevicesFile parse(byte[] file) {
        try {
            JsonNode root = JsonMapper.shared().readTree(file);
            JsonNode list = root.required("devices");
            if (!list.isArray()) {
                throw new IllegalArgumentException("not a list of devices");
            }
            List<Device> devices = list.valueStream().map(DevicesFile::device).toList();
            requireDistinct(devices, "name", it -> it.name().toLowerCase(Locale.ROOT));
            requireDistinct(devices, "key", Device::publicKey);
            requireDistinct(devices, "address", Device::address);
            return new DevicesFile(
                    text(root, "node"), PrivateKey.ofBase64(text(root, "privateKey")), devices);
        } catch (JacksonException | DateTimeException _) { // the message may quote a key
            throw new IllegalArgumentException("it is incomplete or malformed");
        }
    }

    private static Device device(JsonNode tree) {
        String name = text(tree, "name");
        IpAddress address = IpAddress.parse(text(tree, "address"));
        if (!Device.isName(name) || !address.isV4()) {
            throw new IllegalArgumentException("a device has an invalid name or address");
        }
        return new Device(
                name,
                PublicKey.ofBase64(text(tree, "publicKey")),
                PresharedKey.ofBase64(text(tree, "presharedKey")),
                address,
                text(tree, "network"),
                tree.has("expires") ? expiry(text(tree, "expires")) : null);
    }

    /// The kernel counts nanoseconds since 1970 in 64 bits.
    private static Instant expiry(String text) {
        Instant time = Instant.parse(text);
        return Instant.ofEpochSecond(
                Math.clamp(time.getEpochSecond(), 0, Long.MAX_VALUE / 1_000_000_000));
    }

    private static String text(JsonNode tree, String field) {
        if (!tree.path(field).isString()) {
            throw new IllegalArgumentException(
                    "the field " + field + " is missing or not a string");
        }
        return tree.path(field).stringValue();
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
        ArrayNode list = root.putArray("devices");
        for (Device device : devices) {
            ObjectNode tree =
                    list.addObject()
                            .put("name", device.name())
                            .put("publicKey", device.publicKey().toBase64())
                            .put("presharedKey", device.presharedKey().toBase64())
                            .put("address", device.address().toString())
                            .put("network", device.network());
            if (device.expires() != null) {
                tree.put("expires", device.expires().toString());
            }
        }
        return JsonMapper.shared().writeValueAsBytes(root);
    }
}
