// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import java.util.Objects;
import java.util.stream.Collectors;
import warren.control.ContainerStatus;
import warren.control.NodeStatus;
import warren.control.PeerCount;
import warren.control.ReportText;
import warren.control.SecretStatus;
import warren.control.Status;
import warren.control.WorkerRights;

/// Formats `warren status` as text.
final class StatusText {
    private StatusText() {}

    static void print(Status status, StatusExtras extras, boolean verbose, ReportText report) {

        PrintStream out = report.out();
        NodeStatus node = status.node();
        if (status.state() == Status.State.FAILED) {
            out.println("This node failed to start.");
        } else if (node == null) {
            report.paragraph(
                    "",
                    "This node is not in a cluster. Run `warren init` to create one, or `warren join -`.");
        } else {
            PeerCount peers = status.peers();
            if (peers != null) {
                out.println(connected(peers));
            }
            if (!status.peerVersions().isEmpty()) {
                out.println(
                        "peer versions: "
                                + status.peerVersions().stream()
                                        .map(
                                                each ->
                                                        PeersCommand.version(each.version())
                                                                + " ("
                                                                + each.count()
                                                                + ")")
                                        .collect(Collectors.joining(", ")));
            }
            if (!status.unencrypted().isEmpty()) {
                report.paragraph(
                        "unencrypted (VXLAN) to: ", String.join(", ", status.unencrypted()));
            }
        }
        ExplanationText.printProblems(status.diagnoses(), report);
        if (node != null) {
            out.println();
            printNode(status, node, extras, verbose, report);
        } else if (extras.build() != null) {
            out.println();
            out.println("version  " + extras.build().text());
        }
    }

    private static String connected(PeerCount peers) {
        if (peers.total() == 0) {
            return "No peers: this is the only node in the cluster.";
        }
        String line = peers.connected() + " of " + peers.total() + " peers connected";
        return peers.idle() == 0 ? line : line + ", " + peers.idle() + " idle";
    }

    private static String secret(SecretStatus secret) {
        String epoch = "epoch " + secret.epoch();
        return secret.isDone()
                ? epoch
                : epoch + ", held by " + secret.ready() + " of " + secret.alive() + " nodes";
    }

    private static void printNode(
            Status status,
            NodeStatus node,
            StatusExtras extras,
            boolean verbose,
            ReportText report) {
        KeyValueTable facts = new KeyValueTable();
        facts.add("node", node.name() + " (" + node.id() + ")");
        facts.add("role", WorkerRights.role(node.worker()));
        facts.add("version", PeersCommand.version(node.version()));
        facts.add("cluster", status.cluster());
        facts.add("network", status.network());
        facts.add("address", node.address());

        facts.add("tunnel", node.tunnel());
        if (extras.fastPath() != null) {
            facts.add("fast path", extras.fastPath().summary());
        }

        facts.add("endpoints", String.join(", ", node.endpoints()));
        facts.add("entry point", extras.entryPoint());
        SecretStatus secret = status.secret();
        if (secret != null) {
            facts.add("secret", verbose || !secret.isDone() ? secret(secret) : null);
            SecretStatus.Schedule schedule = secret.schedule();
            if (schedule != null) {
                facts.add("secret rotation", SecretCommand.describe(schedule));
            }
        }
        if (verbose) {
            addInternals(status, node, extras, facts);
        }
        facts.print(report);
        if (!status.containers().isEmpty()) {
            report.out().println();
            Table table = new Table("CONTAINER", "ADDRESS");
            for (ContainerStatus container : status.containers()) {
                table.add(container.name(), container.address());
            }
            table.print(report.out());
        }
    }

    private static void addInternals(
            Status status, NodeStatus node, StatusExtras extras, KeyValueTable facts) {
        if (extras.build() != null) {
            facts.add("commit", Objects.requireNonNullElse(extras.build().commit(), "unknown"));
        }
        facts.add("capabilities", String.join(", ", node.capabilities()));
        facts.add("public key", node.publicKey());
        if (status.key() != null) {
            facts.add("key age", KeyCommand.age(status.key()));
        }
        facts.add("blocks", String.join(", ", node.blocks()));
    }
}
