// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// Parses the names of reverse DNS queries: RFC 1035 section 3.5, RFC 3596 section 2.5.
final class ReverseName {
    private static final String V4 = "([0-9]{1,3}[.]){4}in-addr[.]arpa";
    private static final String V6 = "([0-9a-f][.]){32}ip6[.]arpa";

    private ReverseName() {}

    /// Null if it is not the reverse name of an address.
    ///
    /// @param name in lower case
    static @Nullable IpAddress parse(String name) {
        if (name.matches(V6)) {
            String digits = name.replace(".ip6.arpa", "").replace(".", "");
            return IpAddress.of(HexFormat.of().parseHex(new StringBuilder(digits).reverse()));
        }
        if (!name.matches(V4)) {
            return null;
        }
        String[] parts = name.split("[.]", -1);
        byte[] bytes = new byte[4];
        for (int i = 0; i < 4; i++) {
            int part = Integer.parseInt(parts[3 - i]);
            if (part > 255) {
                return null;
            }
            bytes[i] = (byte) part;
        }
        return IpAddress.of(bytes);
    }
}
