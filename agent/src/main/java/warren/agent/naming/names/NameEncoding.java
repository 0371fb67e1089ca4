// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Readiness;
import warren.cluster.node.NamedAddress;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// How a container's names are published.
///
/// Gossip carries only pairs of a name and an address. Everything else about a container is encoded
/// as further names under `w.invalid`, which [PublishedContainer] decodes.
final class NameEncoding {
    static final String RESERVED = ".w.invalid";

    /// The container is attached, and its names will follow.
    static final String STARTING = "starting" + RESERVED;

    static final String UNHEALTHY = "unhealthy" + RESERVED;

    /// The container is ready, and has a health check. Only `warren containers` needs to know.
    static final String HEALTHY = "healthy" + RESERVED;

    /// The container's health check has not passed yet.
    static final String UNREADY = "unready" + RESERVED;

    static final Map<String, Readiness> STATES =
            Map.of(
                    UNREADY,
                    Readiness.STARTING,
                    UNHEALTHY,
                    Readiness.UNHEALTHY,
                    "paused" + RESERVED,
                    Readiness.PAUSED,
                    "stopping" + RESERVED,
                    Readiness.STOPPING);

    /// The container has an access rule.
    static final String PROTECTED = "rule" + RESERVED;
    /// The address leads to an exposed machine.
    static final String EXPOSED = "lan" + RESERVED;

    /// The container has disabled IPv6.
    static final String IPV4_ONLY = "ipv4" + RESERVED;

    /// Marks a container whose only name is that of its node.
    static final String NOT_THE_NODE = "container" + RESERVED;

    /// The address of the names that describe a node's stopped containers too. No node owns it, so
    /// version 0.3.0 ignores those names.
    static final IpAddress NOWHERE = IpAddress.v4(0);

    private static final String WITHHELD = ".x" + RESERVED;

    private static final String ONLY_IN_RULES = ".c" + RESERVED;
    private static final int SHORT_ID_LENGTH = 12;

    /// The greatest is usually the container's own name, which then needs no marker.
    private static final Comparator<String> LIKELY_TITLE =
            Comparator.comparing((String name) -> !isShortId(name))
                    .thenComparing(String::length)
                    .thenComparing(Comparator.naturalOrder());

    private NameEncoding() {}

    /// @param withheld the [ContainerNames#dnsNames] that must not lead to the container
    static List<NamedAddress> encode(Container container, Set<String> withheld) {
        String title = NamedAddress.ofTitle(container.title());
        List<String> names =
                new ArrayList<>(
                        container.names().dnsNames().stream().map(NameEncoding::key).toList());
        if (names.contains(title) && !title.equals(title(names))) {
            names.add(titleMarker(title));
        }
        Set<String> withheldKeys =
                withheld.stream().map(NameEncoding::key).collect(Collectors.toSet());
        names.replaceAll(it -> withheldKeys.contains(it) ? withheld(it) : it);
        Optional.ofNullable(ServiceMarker.encode(container.names().project(), names))
                .ifPresent(names::add);
        String service = container.names().oneOffService();
        if (service != null && !container.names().dnsNames().contains(service)) {
            names.add(onlyInRules(key(service)));
        }
        if (container.isExposed()) {
            names.addAll(List.of(EXPOSED, IPV4_ONLY));
        }
        Availability availability = container.names().availability();
        if (!availability.healthy()) {
            names.add(UNHEALTHY);
        }
        if (availability.passesHealthCheck()) {
            names.add(HEALTHY);
        }
        STATES.forEach(
                (marker, state) -> {
                    if (state == availability.readiness() && !names.contains(marker)) {
                        names.add(marker);
                    }
                });
        if (withheld.isEmpty() || !container.names().data().hasRoutes()) {
            availability.shares().forEach(share -> names.add(ShareMarker.encode(share)));
        }
        return names.stream().map(name -> new NamedAddress(name, container.address())).toList();
    }

    /// When a node has more names than gossip carries, it omits those with the highest number.
    ///
    /// @param isOfStopped whether the name matters only while a container is stopped
    static int omissionOrder(NamedAddress name, boolean isOfStopped) {
        if (name.name().equals(HEALTHY)) {
            return 4;
        }
        if (isShortId(name.name())) {
            return 3;
        }
        if (isOfStopped) {
            return 2;
        }
        return ShareMarker.isMarker(name.name()) ? 1 : 0;
    }

    static boolean isShortId(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!HexFormat.isHexDigit(name.charAt(i))) {
                return false;
            }
        }
        return name.length() == SHORT_ID_LENGTH;
    }

    /// A name as gossip carries it: itself, or its hash if it is too long or has other characters.
    static String key(String name) {
        return NamedAddress.isName(name) && !name.endsWith(RESERVED)
                ? name
                : NameHash.of(name, 16) + RESERVED;
    }

    /// What a container publishes in place of a name that must not lead to it.
    ///
    /// @param key see [#key]
    static String withheld(String key) {
        return marker(key, WITHHELD);
    }

    /// What a container publishes for a name that only access rules know it by.
    ///
    /// @param key see [#key]
    static String onlyInRules(String key) {
        return marker(key, ONLY_IN_RULES);
    }

    private static String marker(String key, String suffix) {
        String marker = key + suffix;
        return marker.length() <= NamedAddress.MAX_LENGTH
                ? marker
                : NameHash.of(key, 12) + RESERVED + suffix;
    }

    /// Every form in which a container may publish a name that access rules know it by.
    static List<String> formsInRules(String key) {
        return List.of(key, withheld(key), onlyInRules(key));
    }

    /// The inverse of [#onlyInRules]; any other name stays as it is.
    static String withoutRulesMarker(String name) {
        return name.endsWith(ONLY_IN_RULES)
                ? name.substring(0, name.length() - ONLY_IN_RULES.length())
                : name;
    }

    /// Marks a container that is under the rule of a name that it has lost.
    static String former(String name) {
        return NameHash.of(name, 6) + ".f" + RESERVED;
    }

    /// The inverse of [#withheld], except that a long name remains a hash; null for any other name.
    static @Nullable String withheldKey(String marker) {
        return marker.endsWith(WITHHELD)
                ? marker.substring(0, marker.length() - WITHHELD.length())
                : null;
    }

    private static String titleMarker(String title) {
        return NameHash.of(title, 3) + RESERVED;
    }

    /// The container's own name among all that one address has.
    static @Nullable String title(List<String> names) {
        return names.stream()
                .filter(name -> !name.endsWith(RESERVED))
                .max(
                        Comparator.comparing((String name) -> names.contains(titleMarker(name)))
                                .thenComparing(LIKELY_TITLE))
                .orElse(null);
    }
}
