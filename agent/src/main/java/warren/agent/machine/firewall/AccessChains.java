// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.AccessFilters.Permit;
import warren.agent.machine.firewall.AccessFilters.Target;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.firewall.PermitRules.Family;
import warren.agent.machine.kernel.VxlanInterface;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Writes [AccessFilters] as nftables rules, whose size is that of the rules' text plus the clients
/// that they name. A search tree leads to each container's own chain, which has its entries and its
/// counter. All chains share one set for each name, so a new client only adds an element.
///
/// Every packet from a client is checked, so that losing access also stops open connections.
/// Packets are dropped rather than rejected, so that a new client's second SYN succeeds.
///
/// Conntrack does not see the TCP connections on the fast path. When one moves here, conntrack
/// takes the next sender for the client. If that is the protected container, the packets of a
/// client that has lost its access would pass as replies, so such connections get a label.
final class AccessChains {
    /// The conntrack label of a TCP connection whose first tracked packet came from a protected
    /// container and was no SYN. Unlike marks, labels are not overwritten by other programs' rules.
    static final int PICKED_UP = 119;

    private static final int FIRST_EPHEMERAL_PORT = 32768;

    private static final String REPLY_CHAIN = "wr_access";
    private static final String CHAIN = "wr_clients";
    private static final String PENDING_SET = "wr_pending";
    private static final String CLOSED_CHAIN = "wr_closed";

    /// Conntrack may take a SYN for a reply if it has an entry from the address's previous
    /// container.
    private static final String TCP_REPLY = "ct direction reply tcp flags & (syn | ack) != syn ";

    private static final String RELATED = "ct state related meta l4proto { icmp, icmpv6 } return";

    private final NftScript script;
    private final AccessFilters filters;
    private final List<Family> families;

    private final PermitRules permits;
    private final List<String> machines;

    /// The interfaces that lead to other nodes.
    private final List<String> nodeLinks;

    /// @param overlay6 the prefix of the containers' IPv6 addresses
    /// @param machines the links of the exposed machines, if the cluster has workers
    AccessChains(
            NftScript script,
            AccessFilters filters,
            IpPrefix overlay6,
            boolean vxlan,
            List<String> machines) {
        this.machines = machines;
        this.script = script;
        this.filters = filters;
        this.nodeLinks =
                vxlan
                        ? List.of("$tunnel", NftScript.quote(VxlanInterface.NAME))
                        : List.of("$tunnel");

        this.families =
                List.of(
                        new Family("ip", 4, it -> it),
                        new Family("ip6", 6, it -> ipv6(overlay6, it)));
        this.permits = new PermitRules(script, families, filters);
    }

    static IpAddress ipv6(IpPrefix overlay6, IpAddress ipv4) {
        return IpAddress.v6(overlay6.address().high(), overlay6.address().low() | ipv4.low());
    }

    /// The name of the counter of a target's refused packets.
    ///
    /// @param id see [Target#id]
    static String counter(String id) {
        return "wr_refused_" + id;
    }

    /// Add it before the rules that accept packets to Warren's interfaces.
    void addQuarantine(WorkerRules workers) {
        if (!filters.quarantined().isEmpty()) {
            for (String link : nodeLinks) {
                script.add(Hook.POSTROUTING, "oifname " + link + " jump wr_quarantine");
            }
            if (!workers.openToAdmins().isEmpty()) {
                matchSources(
                        "wr_quarantine",
                        "wr_open_to_admins",
                        workers.openToAdmins(),
                        "goto wr_to_admins");
                workers.returnForAdmins(script, "wr_to_admins", "daddr");
                script.add("wr_to_admins", "$drop");
            }
            dropSources("wr_quarantine", filters.quarantined());
        }
    }

    private void dropSources(String chain, List<IpAddress> sources) {
        matchSources(chain, chain, sources, "$drop");
    }

    private void matchSources(String chain, String set, List<IpAddress> sources, String verdict) {
        for (Family family : families) {
            script.set(
                    set + family.version(),
                    "typeof " + family.match() + " saddr",
                    sources.stream().map(family.address()));
            script.add(chain, family.match() + " saddr @" + set + family.version() + " " + verdict);
        }
    }

    /// Closes the containers whose rule is pending. Every Docker container without the option
    /// starts that way, so the chain exists even while no rule is pending. A set lists the
    /// containers, because `nft` takes 3 ms to add an element, but 18 ms to change a chain.
    void addPending() {
        script.set(
                PENDING_SET,
                "typeof iifname",
                filters.pending().stream().map(it -> NftScript.quote(it.link())));
        script.add(Hook.EARLY_FORWARD, "oifname @" + PENDING_SET + " jump " + CLOSED_CHAIN);
        addReplies(CLOSED_CHAIN);
        addExemptions(CLOSED_CHAIN);
        script.add(CLOSED_CHAIN, "$drop");
    }

    private void addReplies(String chain) {
        script.add(chain, "ct direction reply meta l4proto != tcp return");
        script.add(chain, TCP_REPLY + "return");
    }

    private void addExemptions(String chain) {
        script.add(chain, "ct status dnat return"); // a published port
        script.add(chain, RELATED);
    }

    /// @param refused the counters' initial values by [Target#id]; null if the kernel has no named
    ///     counters
    /// @param labels whether the kernel has conntrack labels
    void addFilters(@Nullable Map<String, Long> refused, boolean labels) {
        if (filters.targets().isEmpty()) {
            return;
        }
        addEntry(labels);
        if (labels) {
            script.add(REPLY_CHAIN, "ct label " + PICKED_UP + " goto " + CHAIN);
        }
        addReplies(REPLY_CHAIN);
        script.add(REPLY_CHAIN, "goto " + CHAIN);
        if (!filters.local().isEmpty()) {
            nodeLinks.forEach(link -> script.add(CHAIN, "iifname " + link + " jump wr_local"));
            dropSources("wr_local", filters.local());
        }

        addExemptions(CHAIN);
        families.forEach(this::addSearch);
        script.add(CHAIN, "$drop");
        filters.targets().forEach(target -> addChain(target, refused));
    }

    /// Sends the packets for protected containers and devices to their rules.
    private void addEntry(boolean labels) {
        List<Target> containers = filters.targets().stream().filter(it -> !it.isDevice()).toList();
        List<Target> devices = filters.targets().stream().filter(Target::isDevice).toList();
        if (!containers.isEmpty()) {
            script.set(
                    "wr_protected",
                    "typeof iifname",
                    containers.stream().map(it -> NftScript.quote(it.link())));
            if (labels) {
                script.add(
                        Hook.EARLY_FORWARD,
                        "ct state new tcp flags & syn != syn iifname @wr_protected oifname @wr_inside"
                                + " ct label set "
                                + PICKED_UP);
            }
            script.add(Hook.EARLY_FORWARD, "oifname @wr_protected jump " + REPLY_CHAIN);
        }
        if (!devices.isEmpty()) {
            script.set(
                    "wr_protected_devices",
                    "typeof ip daddr",
                    devices.stream().map(Target::address));
            script.add(Hook.EARLY_FORWARD, "ip daddr @wr_protected_devices jump " + REPLY_CHAIN);
        }
    }

    /// Lets each limited device open connections only to its destinations, and to no port of this
    /// host but the resolver's. Add it before the rules that accept packets for this host.
    void addReach() {
        if (filters.limited().isEmpty()) {
            return;
        }
        script.set(
                "wr_limited", "typeof ip saddr", filters.limited().stream().map(Target::address));
        script.add(Hook.EARLY_FORWARD, "ip saddr @wr_limited jump wr_reach");
        addReplies("wr_reach");
        script.add("wr_reach", RELATED + "\ngoto wr_reach_");
        Map<IpAddress, String> chains = new HashMap<>();
        for (Target device : filters.limited()) {
            String chain = "wr_reach_" + device.id();
            chains.put(device.address(), chain);
            permits.addForDestinations(chain, device.permits());
            script.add(chain, "$record");
            script.add(chain, "$drop");
        }
        script.search("wr_reach_", "ip saddr", chains, "$drop");

        script.add(Hook.EARLY_INPUT, "ip saddr @wr_limited jump wr_reach_host");
        addReplies("wr_reach_host");
        script.add("wr_reach_host", "ip daddr $gateway return");
        script.add("wr_reach_host", "$record");
        script.add("wr_reach_host", "$refuse");
    }

    private void addSearch(Family family) {
        Map<IpAddress, String> chains = new HashMap<>();
        filters.targets()
                .forEach(it -> chains.put(family.address().apply(it.address()), chain(it)));
        String root = "wr_targets" + family.version() + "_";
        script.add(CHAIN, "meta nfproto ipv" + family.version() + " goto " + root);
        script.search(root, family.match() + " daddr", chains, "$drop");
    }

    private void addChain(Target target, @Nullable Map<String, Long> refused) {
        List<Permit> all = target.permits();
        if (machines.contains(target.link()) && all.stream().anyMatch(it -> it.clients() == null)) {
            // An exposed machine admits a worker only by name.
            permits.addForSources(
                    chain(target), all.stream().filter(it -> it.clients() != null).toList());
            script.add(chain(target), WorkerRules.REFUSE);
        }
        permits.addForSources(chain(target), all);
        addOwnConnections(target);
        script.add(chain(target), "$record");
        if (refused == null) {
            script.add(chain(target), "$drop");
        } else {
            script.counter(counter(target.id()), refused.getOrDefault(target.id(), 0L));
            script.add(chain(target), "counter name " + counter(target.id()) + " drop");
        }
    }

    /// Accepts the replies of a labelled connection if no named client can have opened it, because
    /// the container's port is outside those that the rule lists for names. Conntrack also picks up
    /// the container's own connections, for example after `conntrack -F`.
    private void addOwnConnections(Target target) {
        // Two spans keep the rule short, and leave out most of the ephemeral ports.
        Map<Boolean, IntSummaryStatistics> spans = new TreeMap<>();
        for (Permit permit : target.permits()) {
            if (permit.sources() != null && !permit.protocols().equals(List.of("udp"))) {
                IntSummaryStatistics span =
                        spans.computeIfAbsent(
                                permit.firstPort() >= FIRST_EPHEMERAL_PORT,
                                _ -> new IntSummaryStatistics());
                span.accept(permit.firstPort());
                span.accept(permit.lastPort());
            }
        }
        if (spans.values().stream().noneMatch(span -> span.getMin() == 0)) { // 0: all ports
            String outside =
                    spans.values().stream()
                            .map(
                                    span ->
                                            "tcp dport != "
                                                    + PermitRules.range(
                                                            span.getMin(), span.getMax())
                                                    + " ")
                            .collect(Collectors.joining());
            script.add(chain(target), TCP_REPLY + outside + "return");
        }
    }

    private static String chain(Target target) {
        return "wr_rule_" + target.id();
    }
}
