// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// `warren device list --all`.
///
/// @param outdated the members whose release does not tell its devices from its containers
public record DeviceReport(List<Device> devices, List<NodeRef> outdated) implements Message {
    /// A device on any gateway. A device on several networks appears once for each.
    public record Device(
            String name, String gateway, String gatewayId, String network, String address) {}
}
