// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import org.jspecify.annotations.Nullable;

import warren.agent.machine.container.Availability;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.dns.DnsQuery;
import warren.cluster.node.NamedAddress;
import warren.control.text.NameHash;
import warren.net.IpAddress;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
    /// Marks a container whose only name is that of its node.
    static final String NOT_THE_NODE = "container" + RESERVED;

    /// The address of the names that describe a node's stopped containers too. No node owns it, so
    /// version 0.3.0 ignores those names.
    static final IpAddress NOWHERE = IpAddress.v4(0);

    private static final Pattern SHORT_ID = Pattern.compile("[0-9a-f]{12}");

    /// The greatest is usually the container's own name, which then needs no marker.
    private static final Comparator<String> LIKELY_TITLE =
            Comparator.comparing((String name) -> !SHORT_ID.matcher(name).matches())
                    .thenComparing(String::length)
                    .thenComparing(Comparator.naturalOrder());

    private NameEncoding() {}

    static List<NamedAddress> encode(Container container) {
        String title = NamedAddress.ofTitle(container.title());
        List<String> names = new ArrayList<>(keys(container.names()));
        if (names.contains(title) && !title.equals(title(names))) {
            names.add(titleMarker(title));
        }
        Optional.ofNullable(ServiceMarker.encode(container.names().project(), names))
                .ifPresent(names::add);
        if (container.rule() != null) {
            names.add(PROTECTED);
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
        availability.shares().forEach(share -> names.add(ShareMarker.encode(share)));
        return names.stream().map(name -> new NamedAddress(name, container.address())).toList();
    }

    /// The [#key]s of a container's name and aliases.
    static List<String> keys(ContainerNames names) {
        return Stream.concat(Stream.of(names.title()), names.aliases().stream())
                .map(name -> NamedAddress.ofTitle(name).replaceFirst("\\.$", ""))
                .filter(DnsQuery::isName)
                .map(NameEncoding::key)
                .distinct()
                .toList();
    }

    /// When a node has more names than gossip carries, it omits those with the highest number.
    static int omissionOrder(NamedAddress name) {
        if (name.name().equals(HEALTHY)) {
            return 4;
        }
        if (SHORT_ID.matcher(name.name()).matches()) {
            return 3;
        }
        if (ServiceMarker.isReservation(name.name())) {
            return 2;
        }
        return ShareMarker.isMarker(name.name()) ? 1 : 0;
    }

    static boolean isShortId(String name) {
        return SHORT_ID.matcher(name).matches();
    }

    /// A name as gossip carries it: itself, or its hash if it is too long or has other characters.
    static String key(String name) {
        return NamedAddress.isName(name) && !name.endsWith(RESERVED)
                ? name
                : NameHash.of(name, 16) + RESERVED;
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
