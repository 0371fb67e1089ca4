// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Pattern;
import warren.net.IpAddress;

/// What a container is called, and its IPv4 address; the IPv6 one follows from it. Immutable.
///
/// @param name one or more DNS labels, in lower case, as [#ofTitle] makes it
public record NamedAddress(String name, IpAddress address) implements Comparable<NamedAddress> {
    /// All labels together: as long as a single one may be (RFC 1035 section 2.3.4).
    public static final int MAX_LENGTH = 63;

    private static final Pattern NAME =
            Pattern.compile("[a-z0-9]([a-z0-9_-]*[a-z0-9])?([.][a-z0-9]([a-z0-9_-]*[a-z0-9])?)*");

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

    /// Whether this can be asked for in DNS and is in lower case. Underscores are in the names of
    /// many containers, and resolvers take them.
    public static boolean isName(String text) {
        return text.length() <= MAX_LENGTH && NAME.matcher(text).matches();
    }

    /// The name by which people's name for a container or node is asked for. [#isName] tells
    /// whether it is one.
    public static String ofTitle(String title) {
        return title.toLowerCase(Locale.ROOT);
    }

    @Override
    public int compareTo(NamedAddress other) {
        return ORDER.compare(this, other);
    }
}
