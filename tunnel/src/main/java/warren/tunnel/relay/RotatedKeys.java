// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.net.PublicKey;

/// The line `keys LISTED CURRENT [NEXT]` of the members file: the member that is listed under one
/// key now receives handshakes under others. Older relays skip the line.
public record RotatedKeys(PublicKey listed, List<PublicKey> keys) {
    /// The current key and the next.
    static final int MAX = 2;

    private static final String PREFIX = "keys ";

    public RotatedKeys {
        keys = List.copyOf(keys);
    }

    /// The keys in all valid lines of this kind, by listed key.
    public static Map<PublicKey, List<PublicKey>> parse(List<String> lines) {
        Map<PublicKey, List<PublicKey>> found = new HashMap<>();
        for (String line : lines) {
            List<PublicKey> keys =
                    line.startsWith(PREFIX) ? keys(line.substring(PREFIX.length())) : List.of();
            if (keys.size() > 1) {
                found.putIfAbsent(keys.getFirst(), keys.subList(1, keys.size()));
            }
        }
        return found;
    }

    private static List<PublicKey> keys(String text) {
        try {
            return Stream.of(text.split(" ", 1 + MAX)).map(PublicKey::ofBase64).toList();
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }

    public String line() {
        return keys.stream()
                .map(PublicKey::toBase64)
                .collect(Collectors.joining(" ", PREFIX + listed.toBase64() + " ", ""));
    }
}
