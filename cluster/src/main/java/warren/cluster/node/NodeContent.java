// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.net.IpPrefix;
import warren.net.PublicKey;

/// A node's description of itself, before it is signed. Immutable. The codec's limits apply, so
/// that a record always fits one gossip datagram.
///
/// @param sequence larger in each record of a node; persisted, never reused
/// @param instance generated at each start of the agent ([Instance]); distinguishes a clone from a
///     restart
/// @param name the node's name, for display; 1 to [#MAX_NAME_LENGTH] letters, digits, `.`, `_`, `-`
/// @param wireguardKey the key that peers configure now
/// @param endpoints where WireGuard listens on the underlay, best first; at most [#MAX_ENDPOINTS]
/// @param joinPort the TCP port of the join listener on those hosts
/// @param claims blocks and single addresses; at most [#MAX_CLAIMS]
/// @param epochs the tags of the secrets the node holds, newest first; at most [#MAX_EPOCHS]
/// @param trusted IPv4 subnets of the underlay that the node is on and trusts; at most
///     [#MAX_TRUSTED]. Two nodes that trust the same subnet exchange packets unencrypted
/// @param relays members that forward for the node, which sits behind a NAT; at most [#MAX_RELAYS]
/// @param leaving whether the node leaves the cluster with this record
/// @param limits null for an admin
public record NodeContent(
        long sequence,
        long instance,
        String name,
        PublicKey wireguardKey,
        List<HostPort> endpoints,
        int joinPort,
        List<Claim> claims,
        List<Integer> epochs,
        List<IpPrefix> trusted,
        List<NodeId> relays,
        boolean leaving,
        @Nullable WorkerLimits limits) {
    public static final int MAX_NAME_LENGTH = 63;
    public static final int MAX_ENDPOINTS = 4;
    public static final int MAX_CLAIMS = 64;
    public static final int MAX_EPOCHS = 4;
    public static final int MAX_TRUSTED = 4;
    public static final int MAX_RELAYS = 2;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?");

    public NodeContent {
        endpoints = List.copyOf(endpoints);
        claims = List.copyOf(claims);
        epochs = List.copyOf(epochs);
        trusted = List.copyOf(trusted);
        relays = List.copyOf(relays);
        if (sequence < 1) {
            throw new IllegalArgumentException("a sequence number starts at 1, not " + sequence);
        }
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "a node name is 1 to 63 letters, digits, dots, dashes and underscores: "
                            + name);
        }
        if (joinPort < 1 || joinPort > 65535) {
            throw new IllegalArgumentException("port " + joinPort + " is not within 1..65535");
        }
        if (endpoints.size() > MAX_ENDPOINTS
                || claims.size() > MAX_CLAIMS
                || epochs.size() > MAX_EPOCHS
                || trusted.size() > MAX_TRUSTED
                || relays.size() > MAX_RELAYS) {
            throw new IllegalArgumentException(
                    "a record holds at most 4 endpoints, 64 claims, 4 epochs, 4 subnets and 2"
                            + " relays");
        }
    }

    /// The content of an admin that is not leaving, trusts no subnet and needs no relay.
    public NodeContent(
            long sequence,
            long instance,
            String name,
            PublicKey wireguardKey,
            List<HostPort> endpoints,
            int joinPort,
            List<Claim> claims,
            List<Integer> epochs) {
        this(
                sequence,
                instance,
                name,
                wireguardKey,
                endpoints,
                joinPort,
                claims,
                epochs,
                List.of(),
                List.of(),
                false,
                null);
    }

    /// The first record of another run of the node's agent.
    public NodeContent restarted(long newInstance, PublicKey newKey, int newJoinPort) {
        return new NodeContent(
                sequence + 1,
                newInstance,
                name,
                newKey,
                endpoints,
                newJoinPort,
                claims,
                epochs,
                trusted,
                relays,
                false,
                limits);
    }

    /// The node's last record: it leaves, and claims nothing any more.
    public NodeContent farewell() {
        return new NodeContent(
                sequence + 1,
                instance,
                name,
                wireguardKey,
                List.of(),
                joinPort,
                List.of(),
                epochs,
                List.of(),
                List.of(),
                true,
                limits);
    }

    public static boolean isName(String name) {
        return name.length() <= MAX_NAME_LENGTH && NAME.matcher(name).matches();
    }

    public NodeContent withWireguardKey(PublicKey newKey) {
        return with(sequence, newKey, endpoints, claims, epochs, trusted, relays);
    }

    public NodeContent withEpochs(List<Integer> newEpochs) {
        return with(sequence, wireguardKey, endpoints, claims, newEpochs, trusted, relays);
    }

    public NodeContent withSequence(long newSequence) {
        return with(newSequence, wireguardKey, endpoints, claims, epochs, trusted, relays);
    }

    public NodeContent withEndpoints(List<HostPort> newEndpoints) {
        return with(sequence, wireguardKey, newEndpoints, claims, epochs, trusted, relays);
    }

    public NodeContent withClaims(List<Claim> newClaims) {
        return with(sequence, wireguardKey, endpoints, newClaims, epochs, trusted, relays);
    }

    public NodeContent withTrusted(List<IpPrefix> newTrusted) {
        return with(sequence, wireguardKey, endpoints, claims, epochs, newTrusted, relays);
    }

    public NodeContent withRelays(List<NodeId> newRelays) {
        return with(sequence, wireguardKey, endpoints, claims, epochs, trusted, newRelays);
    }

    /// The same content for a worker.
    public NodeContent withLimits(WorkerLimits newLimits) {
        return new NodeContent(
                sequence,
                instance,
                name,
                wireguardKey,
                endpoints,
                joinPort,
                claims,
                epochs,
                trusted,
                relays,
                leaving,
                newLimits);
    }

    /// A copy with new values for the fields that can change from one record to the next.
    private NodeContent with(
            long newSequence,
            PublicKey newKey,
            List<HostPort> newEndpoints,
            List<Claim> newClaims,
            List<Integer> newEpochs,
            List<IpPrefix> newTrusted,
            List<NodeId> newRelays) {
        return new NodeContent(
                newSequence,
                instance,
                name,
                newKey,
                newEndpoints,
                joinPort,
                newClaims,
                newEpochs,
                newTrusted,
                newRelays,
                leaving,
                limits);
    }
}
