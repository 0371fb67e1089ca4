// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Protection;
import warren.agent.machine.device.Device;
import warren.agent.machine.kernel.NodeNetwork;
import warren.net.IpAddress;

/// A container or device of this node that has access rules, or a device with a limited reach.
/// Immutable.
///
/// @param attachment the name under which the container is attached; null for a device
/// @param networkName the engine's name for its network
/// @param project its Compose project, which may be empty; null until Docker has revealed it
/// @param reach see [Device#reach]
public record Restricted(
        String title,
        IpAddress address,
        @Nullable String attachment,
        String networkName,
        @Nullable String project,
        Protection protection,
        @Nullable AccessRule reach) {
    /// Null if nothing restricts the container.
    static @Nullable Restricted of(Container container, Protections protections) {
        Protection protection = protections.of(container);
        return protection.hasRules()
                ? new Restricted(
                        container.title(),
                        container.address(),
                        container.name(),
                        protections.rules().networkName(container),
                        container.isUnnamed() ? null : container.names().project().name(),
                        protection,
                        null)
                : null;
    }

    /// Null if nothing restricts the device.
    static @Nullable Restricted of(Device device, Protections protections) {
        Protection protection = protections.of(device);
        return protection.hasRules() || device.reach() != null
                ? new Restricted(
                        device.name(),
                        device.address(),
                        null,
                        device.network(),
                        "",
                        protection,
                        device.reach())
                : null;
    }

    /// The host's link that leads to it.
    public String link() {
        return attachment == null ? NodeNetwork.DEVICE_LINK : Container.hostInterface(attachment);
    }

    /// The rules that protect it, and its reach.
    public List<AccessRule> rules() {
        return Stream.concat(
                        protection.rules().stream().map(AppliedRule::rule),
                        Stream.ofNullable(reach))
                .toList();
    }
}
