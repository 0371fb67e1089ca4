// SPDX-License-Identifier: Apache-2.0
package warren.cluster.network;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpPrefix;

/// One last-writer-wins register of the [NetworkTable]. Immutable.
public sealed interface NetworkEntry {
    /// Isolated subnets are numbered from 1 to this.
    int SUBNETS = 64;

    /// A network's name, `@` and a node id, or a [Rule#key(String, String)].
    String key();

    /// The writer's clock in milliseconds, raised if necessary to exceed the version of the entry
    /// that this entry replaces.
    long version();

    /// A named network.
    ///
    /// @param subnet the number of its isolated subnet
    /// @param internal whether its containers have no external access
    record Definition(String name, long version, int subnet, boolean internal)
            implements NetworkEntry {
        public Definition {
            if (!isName(name) || subnet < 1 || subnet > SUBNETS) {
                throw new IllegalArgumentException(
                        "invalid network " + name + " on subnet " + subnet);
            }
        }

        @Override
        public String key() {
            return name;
        }

        public IpPrefix prefix(OverlayNetwork overlay) {
            return new ContainerNetwork(overlay, subnet).prefix();
        }
    }

    /// An access rule that belongs to a network. The agent interprets the name and the rule.
    ///
    /// @param network the name of a named network, or `warren`
    /// @param name of the containers and devices that the rule protects, or `*`
    record Rule(String network, String name, long version, String allow) implements NetworkEntry {
        /// With the longest names, a rule of this length still fits a datagram.
        public static final int MAX_LENGTH = 700;

        private static final Pattern KEY =
                Pattern.compile("[\\w.-]{1,63}/([a-z0-9_.-]{1,253}|[*])");
        private static final Pattern TEXT = Pattern.compile("[ -~]{1," + MAX_LENGTH + "}");

        public Rule {
            if (!isValid(key(network, name), allow)) {
                throw new IllegalArgumentException("invalid rule for " + key(network, name));
            }
        }

        public static String key(String network, String name) {
            return network + "/" + name;
        }

        /// A rule, or its tombstone if `allow` is null.
        ///
        /// @throws IllegalArgumentException if the key or the rule is malformed
        public static NetworkEntry change(String key, long version, @Nullable String allow) {
            if (!isKey(key)) {
                throw new IllegalArgumentException("invalid key of a rule");
            }
            String[] parts = key.split("/", 2);
            return allow == null
                    ? new Tombstone(key, version)
                    : new Rule(parts[0], parts[1], version, allow);
        }

        /// Null unless the entry is a rule.
        public static @Nullable String allowOf(NetworkEntry entry) {
            return entry instanceof Rule rule ? rule.allow : null;
        }

        static boolean isKey(String key) {
            return KEY.matcher(key).matches();
        }

        static boolean isValid(String key, String allow) {
            return isKey(key) && TEXT.matcher(allow).matches();
        }

        @Override
        public String key() {
            return key(network, name);
        }
    }

    /// Whether this is a [Rule], or the tombstone of a rule.
    default boolean concernsRule() {
        return key().contains("/");
    }

    /// A removed network or rule.
    record Tombstone(String key, long version) implements NetworkEntry {}

    /// The subnets of the Docker networks that were created manually on a node.
    ///
    /// @param subnets a set of [#bit] values
    record Reservation(NodeId node, long version, long subnets) implements NetworkEntry {
        public static long bit(int subnet) {
            return 1L << (subnet - 1);
        }

        public static String key(NodeId node) {
            return "@" + node;
        }

        @Override
        public String key() {
            return key(node);
        }
    }

    /// Whether Docker accepts this name, and neither Docker nor Warren reserves it.
    static boolean isName(String name) {
        return NodeContent.isName(name)
                && !Set.of(
                                "warren",
                                "bridge",
                                "host",
                                "none",
                                "default",
                                "container",
                                "ingress",
                                "docker_gwbridge")
                        .contains(name);
    }
}
