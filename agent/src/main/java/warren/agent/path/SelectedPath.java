// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.util.List;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// How one peer is reached. Immutable.
public sealed interface SelectedPath {
    /// Where the tunnel tries the peer, best first; empty where only the peer can reach us.
    List<Endpoint> endpoints();

    /// The largest packet that a container may send there.
    int mtu();

    /// Containers' packets go by VXLAN, unencrypted; all else goes through the tunnel.
    ///
    /// @param remote the peer's address on a subnet that both nodes trust
    record Vxlan(List<Endpoint> endpoints, int mtu, IpAddress remote) implements SelectedPath {
        public Vxlan {
            endpoints = List.copyOf(endpoints);
        }
    }

    /// Through the tunnel, which leads to the peer itself.
    record Direct(List<Endpoint> endpoints, int mtu) implements SelectedPath {
        public Direct {
            endpoints = List.copyOf(endpoints);
        }
    }

    /// Through the tunnel, whose packets another member forwards unopened.
    record Relayed(Endpoint relay, NodeId by, int mtu) implements SelectedPath {
        @Override
        public List<Endpoint> endpoints() {
            return List.of(relay);
        }
    }
}
