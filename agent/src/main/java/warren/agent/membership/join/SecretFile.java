// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.List;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.cluster.join.ClusterLookup;
import warren.cluster.join.PresetSecret;
import warren.cluster.node.ClusterId;
import warren.cluster.secret.ClusterSecret;
import warren.control.Diagnosis;
import warren.control.RefusedException;

/// The content of `--secret-file`, and the search for the cluster that it has created.
public final class SecretFile {
    private SecretFile() {}

    public static ClusterSecret parse(String text) throws RefusedException {
        if (text.matches("(?s)warren\\d+\\..*")) {
            throw RefusedException.of(
                    "the secret file holds an invitation or a token",
                    "pass it to `warren join` without --secret-file");
        }
        try {
            return PresetSecret.parse(text);
        } catch (IllegalArgumentException e) {
            throw Diagnosis.of(String.valueOf(e.getMessage()))
                    .fix("if the cluster exists, copy the whole file again")
                    .fix("for a new cluster, generate a secret", "warren secret generate")
                    .refusal();
        }
    }

    /// Whether this secret has created the cluster.
    public static boolean hasCreated(String text, ClusterId cluster) throws RefusedException {
        ClusterSecret secret = parse(text);
        try {
            return PresetSecret.hasCreated(secret, cluster);
        } finally {
            secret.destroy();
        }
    }

    /// Asks a member for the ID of its cluster. Blocks the calling thread.
    public static ClusterId findCluster(Host host, ClusterSecret secret, List<JoinAddress> members)
            throws IOException {
        return AddressSearch.patiently(host, members, (_, target) -> ask(host, secret, target));
    }

    private static ClusterId ask(Host host, ClusterSecret secret, JoinAddress.Target target)
            throws IOException {
        try (JoinConnection connection = FailedDial.connect(target, host);
                ClusterLookup lookup = new ClusterLookup()) {
            connection.write(lookup.start(secret, host.random()));
            for (byte[] bytes = connection.read(); bytes != null; bytes = connection.read()) {
                if (lookup.onBytes(bytes)) {
                    return result(lookup);
                }
            }
            throw new IOException("connection closed");
        }
    }

    private static ClusterId result(ClusterLookup lookup) throws IOException {
        ClusterId cluster = lookup.cluster();
        if (cluster == null) {
            throw lookup.isRefused()
                    ? FailedDial.Cause.WRONG_SECRET.error("refused the secret")
                    : FailedDial.Cause.INVALID_REPLY.error(
                            "not a Warren node, or an invalid reply");
        }
        return cluster;
    }
}
