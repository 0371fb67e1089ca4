// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

/// The properties that all nodes of a cluster share. Immutable.
///
/// @param name the cluster's name, for display
/// @param epoch the number of the newest secret
public record ClusterDescriptor(ClusterId id, String name, OverlayNetwork network, int epoch) {
    /// See [OverlayNetwork#flat].
    public ClusterDescriptor withFlatNetwork(boolean flat) {
        return new ClusterDescriptor(id, name, new OverlayNetwork(network.prefix(), flat), epoch);
    }
}
