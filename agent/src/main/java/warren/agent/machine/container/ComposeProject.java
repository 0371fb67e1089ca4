// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

/// A container's place in its Compose project, with both names in lower case.
///
/// @param name empty if the container belongs to no project
/// @param service empty unless Compose has created the container. A hook and a container of `docker
/// compose run` have the service for which they run
public record ComposeProject(String name, String service) {
    public static final ComposeProject NONE = new ComposeProject("", "");

    /// See [ServiceId#hashed].
    public ServiceId id() {
        return ServiceId.hashed(name, service);
    }
}
