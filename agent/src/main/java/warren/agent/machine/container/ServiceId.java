// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import warren.control.text.NameHash;

/// Identifies a service on all hosts. Containers with equal IDs are replicas of each other.
///
/// @param project the Compose project; empty outside Compose
/// @param name the Compose service, or else the container's name
public record ServiceId(String project, String name) {
    public static final ServiceId NONE = new ServiceId("", "");

    /// Takes the values of a container's three Compose labels, each empty if it is missing. Only a
    /// replica has the one-off label `False`. A container of `docker compose run` has `True`, and
    /// one of `docker run` may have the other two labels from an image that Compose has built.
    public static ServiceId of(String project, String service, String oneOff, String container) {
        return project.isEmpty() || service.isEmpty() || !oneOff.equals("False")
                ? new ServiceId("", container)
                : new ServiceId(project, service);
    }

    /// Whether another Compose project has used this service's name for a service of its own.
    public boolean isNamesakeOf(ServiceId other) {
        return name.equals(other.name)
                && !project.isEmpty()
                && !other.project.isEmpty()
                && !project.equals(other.project);
    }

    /// The form in which other nodes learn a Compose service: a hash of each part, or [#NONE] if a
    /// part is empty.
    public static ServiceId hashed(String project, String service) {
        return project.isEmpty() || service.isEmpty()
                ? NONE
                : new ServiceId(hash(project), hash(service));
    }

    /// @param name of a project or service, in lower case
    public static String hash(String name) {
        return NameHash.of(name, 4);
    }
}
