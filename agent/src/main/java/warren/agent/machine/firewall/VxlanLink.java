// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// A link on which this node exchanges VXLAN packets with its peers. Immutable.
///
/// @param ports the names of the link's ports, if it is a bridge
/// @param address this node's IPv4 address on the link
/// @param subnet the trusted subnet that contains the address and the peers
public record VxlanLink(String name, List<String> ports, IpAddress address, IpPrefix subnet) {}
