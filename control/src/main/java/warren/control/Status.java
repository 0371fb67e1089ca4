// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What `warren status` shows.
///
/// @param state whether the node belongs to a cluster
/// @param cluster the cluster's id in hex; null while uninitialised
/// @param network the overlay network in CIDR notation; null while uninitialised
/// @param node this node; null while uninitialised
/// @param containers the containers attached to this node
/// @param secret the state of the cluster secret; null while uninitialised
/// @param peers how many of the others it reaches; null while uninitialised
/// @param unencrypted names of the nodes to which it sends containers' packets unencrypted
/// @param peerVersions how many peers run each release, the most common first
/// @param key the WireGuard key; null while uninitialised
/// @param diagnoses what is wrong on this node, or with its peers
public record Status(
        State state,
        @Nullable String cluster,
        @Nullable String network,
        @Nullable NodeStatus node,
        List<ContainerStatus> containers,
        @Nullable SecretStatus secret,
        @Nullable PeerCount peers,
        List<String> unencrypted,
        List<VersionCount> peerVersions,
        @Nullable KeyStatus key,
        List<Diagnosis> diagnoses)
        implements Message {

    /// Whether the node belongs to a cluster. The names are part of the API.
    public enum State {
        UNINITIALISED,
        JOINED,
        /// The node's state on disk cannot be used; the problems say why.
        FAILED
    }

    public Status {
        diagnoses = List.copyOf(diagnoses);
        peerVersions = List.copyOf(peerVersions);
        containers = List.copyOf(containers);

        unencrypted = List.copyOf(unencrypted);
    }

    /// The status of an agent before `init` or `join`, or of one that cannot use its state.
    public static Status withoutNode(State state, List<Diagnosis> diagnoses) {
        return new Status(
                state, null, null, null, List.of(), null, null, List.of(), List.of(), null,
                diagnoses);
    }

    /// Each diagnosis as one sentence.
    @Derived(5)
    public List<String> problems() {
        return diagnoses.stream().map(Diagnosis::line).toList();
    }

    @Derived(11)
    public List<Finding> findings() {
        return Diagnosis.findings(diagnoses);
    }
}
