// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.io.UncheckedIOException;
import warren.lab.DockerCluster;
import warren.lab.Machine;
import warren.lab.UpstreamDns;
import warren.linux.namespace.NetworkNamespace;

/// Starts upstream resolvers on lab machines.
public final class Upstreams {
    /// What the gateway's resolver answers for external names.
    public static final String EXTERNAL = "192.0.2.7";

    private Upstreams() {}

    public static UpstreamDns onGateway(DockerCluster cluster) {
        return start(cluster.gateway, DockerCluster.GATEWAY, EXTERNAL);
    }

    public static UpstreamDns start(Machine machine, String listenAddress, String answer) {
        try (NetworkNamespace namespace = NetworkNamespace.open(machine.network())) {
            return namespace.run(() -> new UpstreamDns(listenAddress, answer));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
