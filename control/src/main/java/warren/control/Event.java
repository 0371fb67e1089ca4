// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// A change in the cluster, as one node has observed it.
///
/// @param time when the node observed the change, in ISO 8601 and UTC
/// @param name what the event is about; see [Kind]
/// @param nodeId the ID of the node with that name; null unless the event is about a node
/// @param address see [Kind]
/// @param detail see [Kind]
/// @param by the node that caused the event; null unless a signature or the tunnel proves that
public record Event(
        String time,
        Kind kind,
        String name,
        @Nullable String nodeId,
        @Nullable String network,
        @Nullable String address,
        @Nullable String detail,
        @Nullable NodeRef by)
        implements Message {
    public enum Kind {
        /// `detail` is the node's role.
        NODE_JOINED,
        /// The node has joined through this node, from `address`.
        NODE_ADMITTED,
        NODE_LEFT,
        /// The node was dead, and has expired or was removed by `warren forget`.
        NODE_FORGOTTEN,
        NODE_RETURNED,
        /// If the evicted node is this one, `detail` may have the node that a member says has
        /// evicted it.
        NODE_EVICTED,
        /// `name` is the number of the new epoch.
        SECRET_ROTATED,
        /// The node has a new WireGuard key.
        KEY_ROTATED,
        /// `address` is the subnet, and `detail` is `internal` for such a network.
        NETWORK_CREATED,
        NETWORK_REMOVED,
        /// `detail` is the rule.
        RULE_SET,
        RULE_REMOVED,
        DEVICE_ADDED,
        DEVICE_REMOVED,
        /// A container with data has taken names, which `name` lists with commas.
        NAME_CLAIMED,
        NAME_RELEASED,
        /// `name` and `address` are the sender's, and `detail` is the server with the port, as in
        /// `db:5432/tcp`.
        CONNECTION_REFUSED,
        /// The sender has reached the limit up to which its refusals are recorded.
        REFUSALS_LIMITED,
        /// This node's agent has started again, and may have missed events.
        AGENT_STARTED,
        UNKNOWN
    }

    public static Event of(Instant time, Kind kind, String name) {
        return new Event(
                time.truncatedTo(ChronoUnit.SECONDS).toString(),
                kind,
                name,
                null,
                null,
                null,
                null,
                null);
    }

    public static Event of(Instant time, Kind kind, NodeRef node) {
        return new Event(
                of(time, kind, "").time, kind, node.name(), node.id(), null, null, null, null);
    }

    public Event onNetwork(String next) {
        return new Event(time, kind, name, nodeId, next, address, detail, by);
    }

    public Event withAddress(Object next) {
        return new Event(time, kind, name, nodeId, network, next.toString(), detail, by);
    }

    public Event withDetail(@Nullable String next) {
        return new Event(time, kind, name, nodeId, network, address, next, by);
    }

    public Event causedBy(@Nullable NodeRef next) {
        return new Event(time, kind, name, nodeId, network, address, detail, next);
    }

    /// What has happened, without the time and the cause.
    public String describe() {
        String text =
                switch (kind) {
                    case NODE_JOINED ->
                            "node %s joined as %s"
                                    .formatted(
                                            name,
                                            "admin".equals(detail) ? "an admin" : "a " + detail);
                    case NODE_ADMITTED -> "node %s was admitted from %s".formatted(name, address);
                    case NODE_LEFT -> "node " + name + " left";
                    case NODE_FORGOTTEN -> "node " + name + " expired or was forgotten";
                    case NODE_RETURNED -> "node " + name + " returned";
                    case NODE_EVICTED ->
                            "node "
                                    + name
                                    + " was evicted"
                                    + (detail == null ? "" : ", reportedly by " + detail);
                    case SECRET_ROTATED -> "the cluster secret was rotated to epoch " + name;
                    case KEY_ROTATED -> "node " + name + " rotated its key";
                    case NETWORK_CREATED ->
                            "%snetwork %s was created at %s"
                                    .formatted(detail == null ? "" : detail + " ", name, address);
                    case NETWORK_REMOVED -> "network " + name + " was removed";
                    case RULE_SET -> "the rule for %s was set to \"%s\"".formatted(name, detail);
                    case RULE_REMOVED -> "the rule for " + name + " was removed";
                    case DEVICE_ADDED -> "device %s was added at %s".formatted(name, address);
                    case DEVICE_REMOVED -> "device " + name + " was removed";
                    case NAME_CLAIMED -> "a container with data claimed " + names();
                    case NAME_RELEASED -> "a container with data released " + names();
                    case CONNECTION_REFUSED -> "refused %s at %s".formatted(sender(), detail);
                    case REFUSALS_LIMITED ->
                            "refused " + sender() + " too often to record every attempt";
                    case AGENT_STARTED ->
                            "the agent started, and may have missed events while it was stopped";
                    case UNKNOWN -> "an event of a later version concerned " + name;
                };
        return Printable.of(network == null ? text : text + " on network " + network);
    }

    private String names() {
        return (name.contains(",") ? "the names " : "the name ") + name.replace(",", ", ");
    }

    private String sender() {
        return name.equals(address) ? name : name + " (" + address + ")";
    }
}
