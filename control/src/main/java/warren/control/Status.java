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
/// @param problems what the agent is failing to do, one sentence each
/// @param secret the state of the cluster secret; null while uninitialised
/// @param peers how many of the others it reaches; null while uninitialised
/// @param unencrypted names of the nodes to which it sends containers' packets unencrypted
/// @param peerVersions how many peers run each release, the most common first
/// @param key the WireGuard key; null while uninitialised, and from older agents
/// @param findings the problems with their codes; empty from older agents
public record Status(
        State state,
        @Nullable String cluster,
        @Nullable String network,
        @Nullable NodeStatus node,
        List<ContainerStatus> containers,
        List<String> problems,
        @Nullable SecretStatus secret,
        @Nullable PeerCount peers,
        List<String> unencrypted,
        List<VersionCount> peerVersions,
        @Nullable KeyStatus key,
        List<Finding> findings)
        implements Message {

    /// Whether the node belongs to a cluster. The names are part of the API.
    public enum State {
        UNINITIALISED,
        JOINED,
        /// The node's state on disk cannot be used; the problems say why.
        FAILED
    }

    public Status(
            State state,
            @Nullable String cluster,
            @Nullable String network,
            @Nullable NodeStatus node,
            List<ContainerStatus> containers,
            List<String> problems) {
        this(state, cluster, network, node, containers, problems, null, null, List.of());
    }

    public Status(
            State state,
            @Nullable String cluster,
            @Nullable String network,
            @Nullable NodeStatus node,
            List<ContainerStatus> containers,
            List<String> problems,
            @Nullable SecretStatus secret,
            @Nullable PeerCount peers,
            List<String> unencrypted) {
        this(
                state,
                cluster,
                network,
                node,
                containers,
                problems,
                secret,
                peers,
                unencrypted,
                List.of());
    }

    public Status(
            State state,
            @Nullable String cluster,
            @Nullable String network,
            @Nullable NodeStatus node,
            List<ContainerStatus> containers,
            List<String> problems,
            @Nullable SecretStatus secret,
            @Nullable PeerCount peers,
            List<String> unencrypted,
            List<VersionCount> peerVersions) {
        this(
                state,
                cluster,
                network,
                node,
                containers,
                problems,
                secret,
                peers,
                unencrypted,
                peerVersions,
                null);
    }

    public Status(
            State state,
            @Nullable String cluster,
            @Nullable String network,
            @Nullable NodeStatus node,
            List<ContainerStatus> containers,
            List<String> problems,
            @Nullable SecretStatus secret,
            @Nullable PeerCount peers,
            List<String> unencrypted,
            List<VersionCount> peerVersions,
            @Nullable KeyStatus key) {
        this(
                state,
                cluster,
                network,
                node,
                containers,
                problems,
                secret,
                peers,
                unencrypted,
                peerVersions,
                key,
                List.of());
    }

    public Status {
        findings = List.copyOf(findings);
        peerVersions = List.copyOf(peerVersions);
        containers = List.copyOf(containers);
        problems = List.copyOf(problems);
        unencrypted = List.copyOf(unencrypted);
    }

    /// Replaces the findings, and the problems with their lines.
    public Status withFindings(List<Finding> found) {
        return new Status(
                state,
                cluster,
                network,
                node,
                containers,
                found.stream().map(Finding::line).toList(),
                secret,
                peers,
                unencrypted,
                peerVersions,
                key,
                found);
    }

    /// The status of an agent before `init` or `join`.
    public static Status uninitialised(List<String> problems) {
        return new Status(State.UNINITIALISED, null, null, null, List.of(), problems);
    }

    /// The status of an agent that cannot use the state on disk.
    public static Status failed(String problem) {
        return new Status(State.FAILED, null, null, null, List.of(), List.of(problem));
    }
}
