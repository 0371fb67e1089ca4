// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The settings to change on a link; null keeps the link's own value. Immutable.
///
/// ```java
/// rtnetlink.linkSet(index, LinkSettings.NONE.withMtu(1420).withAlias("warren").withUp(true));
/// ```
///
/// @param alias the empty text removes it
public record LinkSettings(
        @Nullable Integer mtu,
        @Nullable Boolean up,
        @Nullable String alias,
        @Nullable MacAddress address) {
    /// `IFNAMSIZ` without the terminating zero, of `include/uapi/linux/if.h`.
    public static final int MAX_NAME_BYTES = 15;

    /// `IFALIASZ` without the terminating zero, of `include/uapi/linux/if.h`.
    public static final int MAX_ALIAS_BYTES = 255;

    public static final LinkSettings NONE = new LinkSettings(null, null, null, null);

    public LinkSettings {
        if (alias != null && alias.getBytes(StandardCharsets.UTF_8).length > MAX_ALIAS_BYTES) {
            throw new IllegalArgumentException("alias longer than " + MAX_ALIAS_BYTES + " bytes");
        }
        if (mtu != null && mtu <= 0) {
            throw new IllegalArgumentException("mtu " + mtu);
        }
    }

    public LinkSettings withMtu(int value) {
        return new LinkSettings(value, up, alias, address);
    }

    public LinkSettings withUp(boolean value) {
        return new LinkSettings(mtu, value, alias, address);
    }

    public LinkSettings withAlias(String value) {
        return new LinkSettings(mtu, up, value, address);
    }

    public LinkSettings withAddress(MacAddress value) {
        return new LinkSettings(mtu, up, alias, value);
    }

    /// The rules of `dev_valid_name` in `net/core/dev.c`.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public static String requireName(String name) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "interface name \"" + name + "\": 1 to " + MAX_NAME_BYTES + " bytes");
        }
        boolean forbidden = name.chars().anyMatch(c -> c == '/' || c == ':' || c <= ' ');
        if (forbidden || name.equals(".") || name.equals("..")) {
            throw new IllegalArgumentException(
                    "interface name \"" + name + "\": no slash, colon, space or dots alone");
        }
        return name;
    }
}
