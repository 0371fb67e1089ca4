// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;

/// A name on one network.
///
/// @param key see [ClientNames]
record Client(String key, ContainerNetwork network) {
    static Client of(NamedAddress name, OverlayNetwork overlay) {
        return new Client(name.name(), overlay.around(name.address()));
    }
}
