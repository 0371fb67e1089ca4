// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import warren.net.IpAddress;

/// Where a VXLAN link sends the frames to a link-layer address. Immutable.
///
/// @param link index of the VXLAN link
/// @param remote on the underlay
public record FdbEntry(int link, MacAddress linkAddress, IpAddress remote) {}
