// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import warren.net.IpAddress;

/// The host's addresses and routes at one moment.
public interface Underlay {
    /// The addresses at which other nodes may reach this one.
    List<IpAddress> ownAddresses();

    /// Whether an address belongs to this host, on any link.
    boolean has(IpAddress address);

    /// Whether an address is on a link or a private network of this host.
    boolean isNear(IpAddress address);

    /// The MTU of the route to an address.
    int mtuTo(IpAddress address);

    /// The smallest MTU of the host's links. Used while no peer's address is known.
    int mtuOfLinks();
}
