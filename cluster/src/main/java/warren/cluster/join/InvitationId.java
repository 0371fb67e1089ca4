// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.HexFormat;
import warren.cluster.node.WireWriter;

/// Identifies an invitation at its issuer. It is not secret.
public record InvitationId(long value) {
    /// @throws IllegalArgumentException if the text is not an ID. The message omits the text, which
    ///     may be a whole invitation
    public static InvitationId parse(String text) {
        if (!text.matches("[0-9a-f]{16}")) {
            throw new IllegalArgumentException("an invitation ID has 16 hexadecimal digits");
        }
        return new InvitationId(HexFormat.fromHexDigitsToLong(text));
    }

    byte[] toBytes() {
        return new WireWriter().u64(value).toBytes();
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
