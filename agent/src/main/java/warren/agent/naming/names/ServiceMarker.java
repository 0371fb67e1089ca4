// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ServiceId;

/// Tells other nodes the Compose project and service of a container.
///
/// Compose names a container `PROJECT-SERVICE-NUMBER`, and gives it the alias `SERVICE`. Those
/// names usually suffice. Only if they would mislead, as with
/// `container_name`, does the container get the further name `PROJECT-SERVICE.p.w.invalid`, with a
/// hash of each part.
final class ServiceMarker {
    private static final String SUFFIX = ".p" + NameEncoding.RESERVED;

    private static final String RESERVATION = ".r" + NameEncoding.RESERVED;
    private static final String NO_SERVICE = "none" + SUFFIX;
    private static final Pattern MARKER =
            Pattern.compile("([0-9a-f]{8})-([0-9a-f]{8})" + Pattern.quote(SUFFIX));
    private static final Pattern NUMBERED = Pattern.compile("(.+)[-_][0-9]+");

    private ServiceMarker() {}

    /// Null if the container's other names suffice.
    static @Nullable String encode(ComposeProject project, List<String> names) {
        ServiceId actual = ServiceId.hashed(project.name(), project.service());
        if (actual.equals(read(names))) {
            return null;
        }
        return of(actual);
    }

    static String of(ServiceId service) {
        return service.equals(ServiceId.NONE) ? NO_SERVICE : text(service) + SUFFIX;
    }

    /// @param names all that a node publishes for one address
    static ServiceId read(List<String> names) {
        for (String name : names) {
            if (name.endsWith(SUFFIX)) {
                Matcher parts = MARKER.matcher(name);
                return parts.matches()
                        ? new ServiceId(parts.group(1), parts.group(2))
                        : ServiceId.NONE;
            }
        }
        Matcher title = NUMBERED.matcher(Objects.requireNonNullElse(NameEncoding.title(names), ""));
        if (!title.matches()) {
            return ServiceId.NONE;
        }
        String stem = title.group(1);
        return names.stream()
                .filter(it -> stem.endsWith("-" + it) || stem.endsWith("_" + it))
                .max(Comparator.comparing(String::length))
                .map(it -> ServiceId.hashed(stem.substring(0, stem.length() - it.length() - 1), it))
                .orElse(ServiceId.NONE);
    }

    /// The name by which a node says that it has a container of a service, whether or not that
    /// container runs.
    ///
    /// @param service see [ServiceId#hashed]
    static String reservation(ServiceId service) {
        return text(service) + RESERVATION;
    }

    /// Matches the reservations of a Compose project's services.
    static Predicate<String> reservesIn(String project) {
        String prefix = ServiceId.hash(project) + "-";
        return it -> it.startsWith(prefix) && isReservation(it);
    }

    static boolean isReservation(String name) {
        return name.endsWith(RESERVATION);
    }

    private static String text(ServiceId service) {
        return service.project() + "-" + service.name();
    }
}
