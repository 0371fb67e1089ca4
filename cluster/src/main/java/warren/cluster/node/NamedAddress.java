// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.Comparator;
import java.util.Locale;
import warren.net.IpAddress;

/// A container's name and IPv4 address; the IPv6 address is derived from it. Immutable.
///
/// @param name one or more DNS labels, in lower case, as [#ofTitle] makes it
public record NamedAddress(String name, IpAddress address) implements Comparable<NamedAddress> {
    /// The longest name, including all labels and dots. It equals the DNS limit for a single label
    /// (RFC 1035 section 2.3.4).
    public static final int MAX_LENGTH = 63;

    private static final Comparator<NamedAddress> ORDER =
            Comparator.comparing(NamedAddress::name).thenComparing(NamedAddress::address);

    public NamedAddress {
        if (!isName(name)) {
            throw new IllegalArgumentException("invalid DNS name: " + name);
        }
        if (!address.isV4()) {
            throw new IllegalArgumentException("a name stands for an IPv4 address, not " + address);
        }
    }

    /// Whether this is a valid DNS name in lower case. Underscores are allowed: many container
    /// names have them, and resolvers accept them.
    public static boolean isName(String text) {
        if (text.length() > MAX_LENGTH) {
            return false;
        }
        char previous = '.'; // no regular expression, because each pass checks every name
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean fits =
                    switch (next) {
                        case '.' -> isAlphanumeric(previous);
                        case '_', '-' -> previous != '.';
                        default -> isAlphanumeric(next);
                    };
            if (!fits) {
                return false;
            }
            previous = next;
        }
        return isAlphanumeric(previous);
    }

    private static boolean isAlphanumeric(char character) {
        return (character >= 'a' && character <= 'z') || (character >= '0' && character <= '9');
    }

    /// The DNS form of a container's or node's name. [#isName] tells whether the result is valid.
    public static String ofTitle(String title) {
        return title.toLowerCase(Locale.ROOT);
    }

    @Override
    public int compareTo(NamedAddress other) {
        return ORDER.compare(this, other);
    }
}
