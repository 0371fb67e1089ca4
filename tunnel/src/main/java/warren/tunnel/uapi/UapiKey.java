// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The names left of the `=` in the cross-platform interface,
/// <https://www.wireguard.com/xplatform/>. Append only.
enum UapiKey {
    PRIVATE_KEY("private_key"),
    LISTEN_PORT("listen_port"),
    FWMARK("fwmark"),
    REPLACE_PEERS("replace_peers"),

    PUBLIC_KEY("public_key"),
    REMOVE("remove"),
    UPDATE_ONLY("update_only"),
    PRESHARED_KEY("preshared_key"),
    ENDPOINT("endpoint"),
    PERSISTENT_KEEPALIVE_INTERVAL("persistent_keepalive_interval"),
    REPLACE_ALLOWED_IPS("replace_allowed_ips"),
    ALLOWED_IP("allowed_ip"),
    PROTOCOL_VERSION("protocol_version"),

    LAST_HANDSHAKE_TIME_SEC("last_handshake_time_sec"),
    LAST_HANDSHAKE_TIME_NSEC("last_handshake_time_nsec"),
    RX_BYTES("rx_bytes"),
    TX_BYTES("tx_bytes"),
    ERRNO("errno"),
    /// Warren's extension, in `rotate=1` requests only.
    NEW_PUBLIC_KEY("new_public_key");

    private static final UapiKey[] ALL = values();

    final String text;

    @SuppressWarnings("ImmutableEnumChecker") // never written or handed out
    private final byte[] bytes;

    UapiKey(String text) {
        this.text = text;
        this.bytes = text.getBytes(StandardCharsets.US_ASCII);
    }

    /// The key whose name is the first `length` bytes of a line; null if there is none. Allocates
    /// nothing, because the state of a thousand peers has twelve thousand lines.
    static @Nullable UapiKey of(byte[] line, int length) {
        for (UapiKey key : ALL) {
            if (key.bytes.length == length
                    && Arrays.equals(key.bytes, 0, length, line, 0, length)) {
                return key;
            }
        }
        return null;
    }
}
