// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.problem;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import warren.control.Diagnosis;
import warren.control.Remedy;

/// Every kind of problem. The labels are part of the API: never rename one.
/// `docs/reference/diagnostics.md` lists them.
public enum ProblemCode {
    // This node
    AGENT_STALLED(Impact.OTHER),
    CLOCK_BEHIND(Impact.OTHER),
    INTERFACE_IN_USE(Impact.TUNNEL),

    NODE_FAILED(Impact.TUNNEL),
    OUTDATED_PROCESS(Impact.ADVISORY),
    PASSWORD_READABLE(Impact.ADVISORY),
    PROCESS_FROZEN(Impact.ADVISORY),
    RECONCILE_FAILED(Impact.TUNNEL),
    SETTING_AMBIGUOUS(Impact.ADVISORY),
    SETTING_INVALID(Impact.OTHER),
    TUNNEL_STARTING(Impact.TUNNEL),
    TUN_UNAVAILABLE(Impact.TUNNEL),
    WG_BLOCKED(Impact.ADVISORY),

    // State
    STATE_DAMAGED(Impact.TUNNEL),
    STATE_MISSING(Impact.OTHER),
    STATE_UNWRITABLE(Impact.OTHER),

    // Ports
    GOSSIP_NOT_LISTENING(Impact.TUNNEL),
    JOIN_PORT_BLOCKED(Impact.OTHER),
    JOIN_PORT_IN_USE(Impact.OTHER),
    METRICS_NOT_LISTENING(Impact.OTHER),
    RELAY_FAILED(Impact.OTHER),
    TUNNEL_PORT_IN_USE(Impact.TUNNEL),
    WEBSOCKET_FAILED(Impact.OTHER),

    // Firewall
    CONNTRACK_FULL(Impact.CONTAINERS),
    FIREWALL_DROPS_DNS(Impact.OTHER),
    FIREWALL_DROPS_ESTABLISHED(Impact.CONTAINERS),
    FIREWALL_DROPS_FORWARDING(Impact.CONTAINERS),
    FIREWALL_DROPS_GOSSIP(Impact.TUNNEL),
    FIREWALL_DROPS_NDP(Impact.CONTAINERS),
    FIREWALL_DROPS_TUNNEL(Impact.TUNNEL),
    FIREWALL_FORCES_RELAY(Impact.ADVISORY),
    IPTABLES_FAILED(Impact.CONTAINERS),
    NAT_UNAVAILABLE(Impact.OTHER),
    RULESET_FAILED(Impact.TUNNEL),
    RULESET_OUTDATED(Impact.OTHER),

    // Routes
    NO_ENDPOINT(Impact.TUNNEL),
    NO_ENTRY_POINT(Impact.TUNNEL),
    NO_UNDERLAY_ROUTE(Impact.TUNNEL),
    OVERLAY_ADDRESS_ON_UNDERLAY(Impact.OTHER),
    ROUTE_CONFLICT(Impact.CONTAINERS),
    ROUTE_OVERLAP(Impact.OTHER),

    // Membership
    CLONED_NODE(Impact.OTHER),
    DUPLICATE_NAME(Impact.ADVISORY),
    EVICTED(Impact.TUNNEL),
    EVICTED_NODE_RUNNING(Impact.ADVISORY),
    INVITATION_ENDED(Impact.ADVISORY),
    JOIN_FAILED(Impact.ADVISORY),
    JOIN_RUNNING(Impact.ADVISORY),
    KEY_DISPUTED(Impact.OTHER),
    KEY_ROTATION_OVERDUE(Impact.ADVISORY),
    MIGRATION_PENDING(Impact.ADVISORY),
    RECORD_FULL(Impact.OTHER),
    SECOND_CLUSTER(Impact.ADVISORY),
    SECRET_FILE_VALID(Impact.ADVISORY),
    SECRET_MISMATCH(Impact.OTHER),
    SECRET_OUTDATED(Impact.TUNNEL),
    VERSION_MISMATCH(Impact.OTHER),

    // Peers
    CLOCK_SKEW(Impact.OTHER),
    ENDPOINT_UNRESOLVED(Impact.OTHER),
    FILTER_FORCES_RELAY(Impact.ADVISORY),
    RELAY_PORT_CLOSED(Impact.ADVISORY),
    MTU_BLACK_HOLE(Impact.OTHER),
    MTU_TOO_SMALL(Impact.OTHER),
    NO_RELAY(Impact.OTHER),
    PACKET_LOSS(Impact.OTHER),
    PEER_AGENT_DOWN(Impact.OTHER),
    PEER_LEFT(Impact.OTHER),
    PEER_REPLACED(Impact.OTHER),
    PEER_UNREACHABLE(Impact.OTHER),
    SLOW_PATH(Impact.ADVISORY),
    TRUST_MISMATCH(Impact.ADVISORY),
    TUNNEL_FILTERED(Impact.OTHER),
    UDP_BLOCKED(Impact.OTHER),
    VXLAN_BLOCKED(Impact.OTHER),
    VXLAN_FAILED(Impact.OTHER),
    WEBSOCKET_UNREACHABLE(Impact.OTHER),

    // Containers
    ADDRESS_CONFLICT(Impact.OTHER),
    ADDRESSES_LOW(Impact.ADVISORY),
    CNI_FILES_MISSING(Impact.OTHER),
    CONTAINER_DOWN(Impact.CONTAINERS),
    CONTAINER_FIREWALL(Impact.CONTAINERS),
    CONTAINER_MISSING(Impact.CONTAINERS),
    CONTAINER_PAUSED(Impact.CONTAINERS),
    CONTAINER_STRANDED(Impact.OTHER),
    CONTAINER_UNREACHABLE(Impact.OTHER),
    DNS_FAILED(Impact.OTHER),
    DOCKER_DOWN(Impact.OTHER),
    DOCKER_NETWORK_FAILED(Impact.OTHER),
    LOCALHOST_ONLY(Impact.OTHER),
    NAME_SHARED(Impact.OTHER),
    NAME_HIDDEN(Impact.ADVISORY),
    NAME_WITHHELD(Impact.OTHER),
    NETWORK_CONFLICT(Impact.OTHER),
    NETWORKS_ISOLATED(Impact.OTHER),
    NOTHING_LISTENS(Impact.OTHER),
    STABLE_ADDRESS_FAILED(Impact.OTHER),

    // Access rules
    ACCESS_DENIED(Impact.OTHER),
    ADDRESS_QUARANTINED(Impact.OTHER),
    RULE_IGNORED(Impact.OTHER),
    RULE_INCOMPLETE(Impact.OTHER),
    RULE_INVALID(Impact.OTHER),
    RULE_UNKNOWN(Impact.OTHER),

    // Service discovery
    DISCOVERY_FAILED(Impact.OTHER),
    DISCOVERY_INCOMPLETE(Impact.OTHER),
    DISCOVERY_MOUNT(Impact.ADVISORY),
    DISCOVERY_STALE(Impact.ADVISORY),
    SHARE_EMPTY(Impact.ADVISORY),
    SHARE_IGNORED(Impact.OTHER),
    SHARE_INCOMPLETE(Impact.OTHER),
    SHARE_TOO_LARGE(Impact.OTHER),
    SHARE_UNCONFIRMED(Impact.OTHER),
    UNKNOWN_LABEL(Impact.ADVISORY),
    UNKNOWN_NETWORK(Impact.OTHER),

    // Devices
    DEVICE_UNREACHABLE(Impact.OTHER),
    DEVICES_FAILED(Impact.OTHER),
    FIREWALL_DROPS_DEVICES(Impact.OTHER),

    // Exposed machines
    EXPOSE_FAILED(Impact.OTHER),
    EXPOSED_UNREACHABLE(Impact.OTHER),
    ;

    /// What a problem on a node can explain.
    public enum Impact {
        /// Why peers cannot reach that node.
        TUNNEL,
        /// Why its containers are unreachable although the node answers.
        CONTAINERS,
        OTHER,
        /// Nothing is broken, so `doctor` passes.
        ADVISORY
    }

    /// The remedy for a failure of which nothing more is known.
    public static final Remedy CHECK_LOG =
            Remedy.of("check the agent's log", "journalctl -u warren");

    /// How many remedies a problem offers when it could offer more.
    public static final int MAX_REMEDIES = 3;

    private final Impact impact;

    ProblemCode(Impact impact) {
        this.impact = impact;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Continue with [Diagnosis#because] and [Diagnosis#fix].
    public Diagnosis of(String summary) {
        return Diagnosis.of(label(), summary);
    }

    public Diagnosis of(String summary, String remedy) {
        return of(summary).fix(remedy);
    }

    public boolean matches(Diagnosis finding) {
        return label().equals(finding.code());
    }

    public boolean isIn(List<Diagnosis> findings) {
        return findings.stream().anyMatch(this::matches);
    }

    /// Whether a problem of a pass keeps a new device or exposed machine from working.
    public static boolean stopsNewTraffic(Diagnosis problem) {
        return impact(problem) == Impact.TUNNEL || RULESET_OUTDATED.matches(problem);
    }

    /// A code of a later release counts as [Impact#OTHER].
    public static Impact impact(Diagnosis finding) {
        return Stream.of(values())
                .filter(code -> code.matches(finding))
                .map(code -> code.impact)
                .findFirst()
                .orElse(Impact.OTHER);
    }
}
