// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.time.Duration;
import java.util.Locale;

/// The recovery times that the manual promises, one for each row of [RecoveryBenchmark]. A limit is
/// read from the bracketed figure of its quotation, which `PromiseTest` looks up in the manual.
public enum Promise {
    TUNNEL_KILLED(
            "membership.md", "The agent restarts it. Traffic pauses for one to [two seconds]"),
    TUNNEL_FROZEN("explore.md", "If a supported path exists, traffic flows within [30 s]"),
    RULESET_FLUSHED("networking.md", "reverts any change to the table within [a second]"),
    IPTABLES_FLUSHED("networking.md", "It restores the jump within [1 s]"),
    IPTABLES_LEGACY_FLUSHED("networking.md", "or [5 s] with legacy iptables"),
    VXLAN_TRUSTED("connectivity.md", "Nodes switch within [10 s]"),
    VXLAN_BLOCKED("networking.md", "traffic falls back to WireGuard within [20 s]"),
    VXLAN_REPORTED("networking.md", "reports `vxlan-blocked` within [a minute]"),
    VXLAN_DISTRUSTED("networking.md", "Packets from its peers are lost for [a second or two]"),
    CRASH_NOTICED("services.md", "5 to [10 s] until the other nodes notice"),
    CRASH_EXPLAINED("explore.md", "names the fault or its node within [60 s]"),
    CRASH_REBOOTED("protocols.md", "within [about 20 s] of a restart or of the end of a partition"),
    EPHEMERAL_EXPIRED("explore.md", "disappears from `peers` within its timeout plus [45 s]"),
    EPHEMERAL_RETURNED("explore.md", "lists an expired node again within [30 s]"),
    PAIR_FILTERED("networking.md", "or an entry point within [30 s]. If there is neither"),
    RELAY_KILLED(TUNNEL_FROZEN),
    RELAY_GONE(TUNNEL_FROZEN),
    UDP_LOST("connectivity.md", "falls back to WebSocket within [30 s] of losing UDP"),
    UDP_REGAINED("connectivity.md", "returns to UDP within [90 s] of regaining it"),
    ENTRY_POINT_KILLED("connectivity.md", "switch to it within [15 s] if the first one fails"),
    ENTRY_POINT_GONE(ENTRY_POINT_KILLED),
    FILTER_ADDED(PAIR_FILTERED),
    FILTER_RETRIED("networking.md", "with probes that interrupt [no traffic]"),
    FILTER_REMOVED(
            "networking.md", "returns to the direct path within [30 s] of the filter's removal"),
    LARGE_PACKETS_LOST(PAIR_FILTERED),
    MOST_PACKETS_LOST(PAIR_FILTERED),
    DEVICE_MOVED_SENDING("networking.md", "[about 15 seconds] after it sends data"),
    DEVICE_MOVED_IDLE("networking.md", "or within [three minutes] if it is idle"),
    MTU_SMALLER("protocols.md", "It notices a smaller MTU in [about 3 s]"),
    MTU_LARGER("protocols.md", "a larger MTU within [two minutes]"),
    CONTAINER_LINK_DELETED("networking.md", "Within [a minute], the agent recreates the interface"),
    CONTAINER_RULES_FLUSHED("engines.md", "It restores a flushed table within [a minute]"),
    CONTAINER_GONE("networking.md", "Within [a minute], the agent detaches the container"),
    CONTAINER_DOWN_REPORTED("networking.md", "reports `container-down` within [30 s]"),
    HANDSHAKES_OLD_SESSION("explore.md", "[30 s] from the end of the session"),
    HANDSHAKES_NEW_SESSION(TUNNEL_FROZEN),
    DEAD_MEMBERS_ALL_REBOOTED(CRASH_REBOOTED),
    DEAD_MEMBERS_NAT_REBOOTED(CRASH_REBOOTED),
    DEAD_MEMBERS_WEBSOCKET_REBOOTED(CRASH_REBOOTED),
    DEAD_MEMBERS_PARTITION_HEALED(CRASH_REBOOTED);

    /// The file name of a page, without its directory.
    public final String page;

    private final String marked;

    Promise(String page, String marked) {
        this.page = page;
        this.marked = marked;
    }

    /// Another event to which the same sentence applies.
    Promise(Promise same) {
        this(same.page, same.marked);
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String quotation() {
        return marked.replace("[", "").replace("]", "");
    }

    String figure() {
        return marked.substring(marked.indexOf('[') + 1, marked.indexOf(']'));
    }

    public int seconds() {
        return switch (figure()) {
            case "no traffic" -> 0;
            case "a second" -> 1;
            case "two seconds", "a second or two" -> 2;
            case "a minute" -> 60;
            case "two minutes" -> 120;
            case "three minutes" -> 180;
            default -> Integer.parseInt(figure().replaceAll("^about | (s|seconds)$", ""));
        };
    }

    /// Where the manual says "about", the measured seconds are rounded to a whole number.
    public boolean isKeptBy(double measured) {
        return (figure().startsWith("about") ? Math.rint(measured) : measured) <= seconds();
    }

    /// How long to wait for a recovery. It exceeds the limit, to show the size of a miss.
    public Duration timeout() {
        return Duration.ofSeconds(seconds() + 30L);
    }
}
