// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The protocols and destination ports in an entry of an [AccessRule]. Immutable.
public record Ports(List<Protocol> protocols, int first, int last) {
    public enum Protocol {
        TCP,
        UDP,
        /// Such as ICMP.
        OTHER
    }

    private static final int MAX = 65535;
    private static final Pattern SYNTAX =
            Pattern.compile("(?::([0-9]{1,9})(?:-([0-9]{1,9}))?)?(?:/(tcp|udp))?");

    public static final Ports ALL = new Ports(List.of(Protocol.values()), 0, MAX);
    public static final Ports PING = new Ports(List.of(Protocol.OTHER), 0, MAX);

    /// @param text what follows a name, in lower case: `[:PORT[-PORT]][/tcp|/udp]`
    /// @throws IllegalArgumentException saying what is expected
    public static Ports parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected NAME[:PORT[-PORT]][/tcp|/udp]");
        }
        List<Protocol> protocols =
                switch (parts.group(3)) {
                    case "tcp" -> List.of(Protocol.TCP);
                    case "udp" -> List.of(Protocol.UDP);
                    case null, default -> List.of(Protocol.TCP, Protocol.UDP);
                };
        if (parts.group(1) == null) {
            return text.isEmpty() ? ALL : new Ports(protocols, 0, MAX);
        }
        int first = Integer.parseInt(parts.group(1));
        int last = parts.group(2) == null ? first : Integer.parseInt(parts.group(2));
        if (first < 1 || first > last || last > MAX) {
            throw new IllegalArgumentException("ports go from 1 to 65535, the lower one first");
        }
        return new Ports(protocols, first, last);
    }

    public boolean overlaps(Ports other) {
        return first <= other.last
                && other.first <= last
                && !Collections.disjoint(protocols, other.protocols);
    }

    /// The traffic that both ranges cover, which must overlap.
    public Ports intersection(Ports other) {
        return new Ports(
                protocols.stream().filter(other.protocols::contains).toList(),
                Math.max(first, other.first),
                Math.min(last, other.last));
    }

    /// The traffic that both lists cover.
    public static List<Ports> common(List<Ports> some, List<Ports> others) {
        return some.stream()
                .flatMap(it -> others.stream().filter(it::overlaps).map(it::intersection))
                .distinct()
                .toList();
    }

    /// As in `8000-8010/tcp`. Only for ports that have numbers.
    public String rangeText() {
        return toString().substring(1);
    }

    /// As [#parse] reads it.
    @Override
    public String toString() {
        String range = ":" + first + (first == last ? "" : "-" + last);
        String protocol = "/" + protocols.getFirst().name().toLowerCase(Locale.ROOT);
        return (first == 0 ? "" : range) + (protocols.size() == 1 ? protocol : "");
    }
}
