// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.AccessFilters.Permit;
import warren.agent.machine.firewall.AccessFilters.Target;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.VxlanInterface;
import warren.control.text.NameHash;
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

    /// More single ports than this for one name go into a set.
    private static final int FEW_PORTS = 2;

    /// A name that more entries list always has a set, so that its first or last client does not
    /// change all their chains.
    private static final int FEW_ENTRIES = 4;

    private static final String REPLY_CHAIN = "wr_access";
    private static final String CHAIN = "wr_clients";
    private static final String PENDING_SET = "wr_pending";
    private static final String CLOSED_CHAIN = "wr_closed";

    /// Conntrack may take a SYN for a reply if it has an entry from the address's previous
    /// container.
    private static final String TCP_REPLY = "ct direction reply tcp flags & (syn | ack) != syn ";

    private record Family(String match, int version, UnaryOperator<IpAddress> address) {}

    private final NftScript script;
    private final AccessFilters filters;
    private final List<Family> families;

    /// How many entries list each name.
    private final Map<Clients, Integer> listings = new HashMap<>();

    private final Map<Clients, List<String>> sourceMatches = new HashMap<>();
    private final Map<List<Permit>, List<String>> portMatches = new HashMap<>();

    /// The interfaces that lead to other nodes.
    private final List<String> nodeLinks;

    /// @param overlay6 the prefix of the containers' IPv6 addresses
    AccessChains(NftScript script, AccessFilters filters, IpPrefix overlay6, boolean vxlan) {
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
    }

    static IpAddress ipv6(IpPrefix overlay6, IpAddress ipv4) {
        return IpAddress.v6(overlay6.address().high(), overlay6.address().low() | ipv4.low());
    }

    /// The name of the counter of a container's refused packets.
    static String counter(String link) {
        return "wr_refused_" + link;
    }

    /// Add it before the rules that accept packets to Warren's interfaces.
    void addQuarantine() {
        if (!filters.quarantined().isEmpty()) {
            for (String link : nodeLinks) {
                script.add(Hook.POSTROUTING, "oifname " + link + " jump wr_quarantine");
            }
            dropSources("wr_quarantine", filters.quarantined());
        }
    }

    private void dropSources(String chain, List<IpAddress> sources) {
        for (Family family : families) {
            script.set(
                    chain + family.version,
                    "typeof " + family.match + " saddr",
                    sources.stream().map(family.address));
            script.add(chain, family.match + " saddr @" + chain + family.version + " $drop");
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
        script.add(chain, "ct state related meta l4proto { icmp, icmpv6 } return");
    }

    /// @param refused the counters' initial values by link; null if the kernel has no named
    ///     counters
    /// @param labels whether the kernel has conntrack labels
    void addFilters(@Nullable Map<String, Long> refused, boolean labels) {
        if (filters.targets().isEmpty()) {
            return;
        }
        script.set(
                "wr_protected",
                "typeof iifname",
                filters.targets().stream().map(it -> NftScript.quote(it.link())));
        if (labels) {
            script.add(
                    Hook.EARLY_FORWARD,
                    "ct state new tcp flags & syn != syn iifname @wr_protected oifname @wr_inside"
                            + " ct label set "
                            + PICKED_UP);
            script.add(REPLY_CHAIN, "ct label " + PICKED_UP + " goto " + CHAIN);
        }
        script.add(Hook.EARLY_FORWARD, "oifname @wr_protected jump " + REPLY_CHAIN);
        addReplies(REPLY_CHAIN);
        script.add(REPLY_CHAIN, "goto " + CHAIN);
        if (!filters.local().isEmpty()) {
            nodeLinks.forEach(link -> script.add(CHAIN, "iifname " + link + " jump wr_local"));
            dropSources("wr_local", filters.local());
        }

        addExemptions(CHAIN);
        families.forEach(this::addSearch);
        script.add(CHAIN, "$drop");
        filters.targets().stream()
                .flatMap(it -> it.permits().stream())
                .map(Permit::clients)
                .filter(Objects::nonNull)
                .forEach(it -> listings.merge(it, 1, Integer::sum));
        filters.targets().forEach(target -> addChain(target, refused));
    }

    private void addSearch(Family family) {
        Map<IpAddress, String> chains = new HashMap<>();
        filters.targets().forEach(it -> chains.put(family.address.apply(it.address()), chain(it)));
        String root = "wr_targets" + family.version + "_";
        script.add(CHAIN, "meta nfproto ipv" + family.version + " goto " + root);
        script.search(root, family.match + " daddr", chains, "$drop");
    }

    private void addChain(Target target, @Nullable Map<String, Long> refused) {
        Map<Optional<Clients>, List<Permit>> byClients =
                target.permits().stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> Optional.ofNullable(it.clients()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        byClients.forEach(
                (clients, permits) -> {
                    List<String> sources =
                            clients.map(it -> sourceMatches.computeIfAbsent(it, this::addSources))
                                    .orElse(List.of(""));
                    if (sources.isEmpty()) {
                        return; // no client has the name
                    }
                    for (String port : portMatches.computeIfAbsent(permits, this::addPorts)) {
                        sources.forEach(it -> script.add(chain(target), it + port + "return"));
                    }
                });
        addOwnConnections(target);
        if (refused == null) {
            script.add(chain(target), "$drop");
        } else {
            script.counter(counter(target.link()), refused.getOrDefault(target.link(), 0L));
            script.add(chain(target), "counter name " + counter(target.link()) + " drop");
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
                                                    + range(span.getMin(), span.getMax())
                                                    + " ")
                            .collect(Collectors.joining());
            script.add(chain(target), TCP_REPLY + outside + "return");
        }
    }

    private static String range(int first, int last) {
        return first + (first == last ? "" : "-" + last);
    }

    /// Returns the matches for a name's clients. A rarely listed name with one address gets no set,
    /// because the kernel finds sets in a list, so there should be few.
    private List<String> addSources(Clients clients) {
        List<IpAddress> addresses = clients.addresses();
        boolean hasSet = addresses.size() > 1 || listings.getOrDefault(clients, 0) > FEW_ENTRIES;
        List<String> matches = new ArrayList<>();
        for (Family family : families) {
            String field = family.match + " saddr ";
            if (hasSet) {
                String set = "wr_from" + family.version + "_" + clients.key();
                script.admittingSet(
                        set, "typeof " + field.strip(), addresses.stream().map(family.address));
                matches.add(field + "@" + set + " ");
            } else {
                addresses.forEach(it -> matches.add(field + family.address.apply(it) + " "));
            }
        }
        return matches;
    }

    /// Returns the matches for the ports that a rule lists for one name.
    private List<String> addPorts(List<Permit> permits) {
        if (permits.stream().anyMatch(it -> it.protocols().isEmpty())) {
            return List.of("");
        }
        List<Permit> single =
                permits.stream().filter(it -> it.firstPort() == it.lastPort()).toList();
        if (single.size() <= FEW_PORTS) {
            return permits.stream().map(this::portMatch).toList();
        }
        List<String> ports =
                single.stream()
                        .flatMap(
                                it ->
                                        it.protocols().stream()
                                                .map(name -> name + " . " + it.firstPort()))
                        .toList();
        String set = "wr_ports_" + NameHash.of(ports.toString(), 8);
        script.set(set, "type inet_proto . inet_service", ports.stream());
        return Stream.concat(
                        Stream.of("meta l4proto . th dport @" + set + " "),
                        permits.stream()
                                .filter(it -> it.firstPort() != it.lastPort())
                                .map(this::portMatch))
                .toList();
    }

    private String portMatch(Permit permit) {
        String ports = " dport " + range(permit.firstPort(), permit.lastPort()) + " ";
        if (permit.protocols().size() == 1) {
            return permit.protocols().getFirst() + ports;
        }
        script.set("wr_transports", "typeof meta l4proto", Stream.of("tcp", "udp"));
        return "meta l4proto @wr_transports th" + ports;
    }

    private static String chain(Target target) {
        return "wr_rule_" + target.link();
    }
}
