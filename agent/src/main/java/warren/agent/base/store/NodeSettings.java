// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.cluster.node.HostPort;
import warren.control.JoinRequest;
import warren.net.IpPrefix;

/// The user's settings for this node. Immutable.
///
/// @param name the node's name
/// @param endpoints where other nodes reach it; empty for its own addresses
/// @param seeds where it first found the cluster, and looks again when it is alone
/// @param trusted the subnets given to `warren trust`
/// @param forgetAfter the timeout of an ephemeral node; null for a permanent one
public record NodeSettings(
        String name,
        List<HostPort> endpoints,
        List<HostPort> seeds,
        List<IpPrefix> trusted,
        @Nullable Duration forgetAfter) {
    private static final String FORGET_AFTER = "forgetAfterSeconds";

    public NodeSettings {
        endpoints = List.copyOf(endpoints);
        seeds = List.copyOf(seeds);
        trusted = List.copyOf(trusted);
    }

    /// @throws IllegalArgumentException if the number is out of range
    public static Duration timeout(long seconds) {
        long most = JoinRequest.MAX_TIMEOUT.toSeconds();
        if (seconds < 1 || seconds > most) {
            throw new IllegalArgumentException("forgetAfterSeconds must be from 1 to " + most);
        }
        return Duration.ofSeconds(seconds);
    }

    public NodeSettings withSeeds(List<HostPort> changed) {
        return new NodeSettings(name, endpoints, changed, trusted, forgetAfter);
    }

    public NodeSettings withTrusted(List<IpPrefix> subnets) {
        return new NodeSettings(name, endpoints, seeds, subnets, forgetAfter);
    }

    public NodeSettings withEndpoints(List<HostPort> changed) {
        return new NodeSettings(name, changed, seeds, trusted, forgetAfter);
    }

    byte[] json() {
        ObjectNode tree = JsonMapper.shared().createObjectNode().put("name", name);
        putTexts(tree, "endpoints", endpoints);
        putTexts(tree, "seeds", seeds);
        putTexts(tree, "trusted", trusted);
        if (forgetAfter != null) {
            tree.put(FORGET_AFTER, forgetAfter.toSeconds());
        }
        return JsonMapper.shared().writeValueAsBytes(tree);
    }

    /// @throws IllegalArgumentException saying what is wrong
    public static NodeSettings parse(byte[] json) {
        return StateFile.parseJson(json, NodeSettings::read);
    }

    private static NodeSettings read(JsonNode tree) {
        if (tree.isMissingNode()) {
            throw new IllegalArgumentException("it is empty");
        }
        return new NodeSettings(
                tree.required("name").stringValue(),
                hostPorts(tree.required("endpoints")),
                hostPorts(tree.required("seeds")),
                subnets(tree.path("trusted")),
                tree.hasNonNull(FORGET_AFTER)
                        ? timeout(tree.path(FORGET_AFTER).longValue())
                        : null);
    }

    private static void putTexts(ObjectNode tree, String field, List<?> values) {
        values.stream().map(Object::toString).forEach(tree.putArray(field)::add);
    }

    private static List<IpPrefix> subnets(JsonNode array) {
        return array.valueStream().map(text -> IpPrefix.parse(text.stringValue())).toList();
    }

    private static List<HostPort> hostPorts(JsonNode array) {
        return array.valueStream().map(text -> HostPort.parse(text.stringValue(), 51820)).toList();
    }
}
