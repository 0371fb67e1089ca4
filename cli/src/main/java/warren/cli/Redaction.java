// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Hides everything that has the form of a secret in the text of a [BugReport]. That includes
/// public keys, which look like private ones.
final class Redaction {
    private static final String HIDDEN = "(hidden)";

    private static final Pattern SECRET =
            Pattern.compile(
                    String.join(
                            "|",
                            // A PEM key, even if its end is missing.
                            "(?s:-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z))",
                            // A token or an invitation.
                            "warren\\d\\.[\\w-]{16,}",
                            // A WireGuard key in base64 or hex.
                            "[A-Za-z0-9+/]{43}=",
                            "\\p{XDigit}{64,}",
                            // USER:PASSWORD before an @, with or without a scheme.
                            "(?<!\\S)[^\\s:]*+:\\S*(?=@)"));

    /// A proxy variable, or the part after a blank that systemd complains about. It is hidden
    /// first, because [#SECRET] could match its name and leave the rest of its value.
    private static final Pattern PROXY_VARIABLE =
            Pattern.compile("(?i)(?<=_proxy=|invalid environment assignment)[^\\n]+");

    /// The agent quotes the invalid lines of its configuration, which may be any part of a
    /// password.
    private static final Pattern INVALID_SETTINGS =
            Pattern.compile("(?<=invalid settings: )line \\d[^\n]*");

    private static final Pattern LINE_NUMBER = Pattern.compile("(?:^|\\), )(line \\d{1,7}):");

    /// Other programs' output could control the terminal of the report's reader.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

    private Redaction() {}

    static String apply(String text) {
        String safe = INVALID_SETTINGS.matcher(text).replaceAll(it -> lineNumbers(it.group()));
        safe = PROXY_VARIABLE.matcher(safe).replaceAll(HIDDEN);
        safe = SECRET.matcher(safe).replaceAll(HIDDEN);
        return CONTROL.matcher(safe).replaceAll("?");
    }

    private static String lineNumbers(String problems) {
        return LINE_NUMBER
                        .matcher(problems)
                        .results()
                        .map(found -> found.group(1) + " ")
                        .collect(Collectors.joining())
                + HIDDEN;
    }
}
