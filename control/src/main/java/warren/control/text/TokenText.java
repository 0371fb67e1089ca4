// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

/// Recovers a join token or invitation from pasted text. Its checksum detects any other damage.
public final class TokenText {
    /// Many times the length of a token with all endpoints of a large node.
    public static final int LIMIT = 64 << 10;

    /// The lines that `warren invite` prints on stderr, without their spaces.
    private static final String NOTICE =
            "Invitation\\w{1,64}admits\\w{1,16}until[-0-9T:.]{1,40}Z\\.?"
                    + "((Anadmin|Limits:).{1,2000}?(?=warren\\d\\.[\\w-]{32}|$))?";

    private TokenText() {}

    /// Joins wrapped lines, and removes quotes, a final period and the notice of `warren invite`.
    /// Text longer than [#LIMIT] is returned unchanged.
    public static String clean(String text) {
        if (text.length() > LIMIT) {
            return text;
        }
        String joined = UserText.clean(text).replace("\\ ", "").replace(" ", "");
        return withoutPeriod(UserText.unquote(withoutPeriod(joined.replaceFirst(NOTICE, ""))));
    }

    /// Keeps the period of a prefix such as `warren1.`.
    private static String withoutPeriod(String text) {
        int last = text.length() - 1;
        return text.endsWith(".") && text.indexOf('.') < last ? text.substring(0, last) : text;
    }
}
