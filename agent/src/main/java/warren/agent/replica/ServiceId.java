// SPDX-License-Identifier: Apache-2.0
package warren.agent.replica;

/// Identifies a service on all hosts. Containers with equal IDs are replicas of each other.
///
/// @param project the Compose project; empty outside Compose
/// @param name the Compose service, or else the container's name
public record ServiceId(String project, String name) {
    /// @param service empty unless Compose has started the container as a replica of a service
    public static ServiceId of(String project, String service, String container) {
        return project.isEmpty() || service.isEmpty()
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
}
