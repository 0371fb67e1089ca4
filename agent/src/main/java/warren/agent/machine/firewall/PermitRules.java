// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.firewall.AccessFilters.Permit;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// Writes permits as rules that return from a chain. All chains share one set for each name and for
/// each list of ports.
final class PermitRules {
    /// More single ports than this for one name go into a set.
    private static final int FEW_PORTS = 2;

    /// A name that more entries list always has a set, so that its first or last client does not
    /// change all their chains.
    private static final int FEW_ENTRIES = 4;

    /// @param address converts an IPv4 address to this family
    record Family(String match, int version, UnaryOperator<IpAddress> address) {}

    /// @param value an address, or the name of a set
    private record Operand(Family family, String value) {}

    private final NftScript script;
    private final List<Family> families;

    /// How many entries list each name.
    private final Map<Clients, Integer> listings = new HashMap<>();

    private final Map<Clients, List<Operand>> operands = new HashMap<>();
    private final Map<List<Permit>, List<String>> portMatches = new HashMap<>();

    PermitRules(NftScript script, List<Family> families, AccessFilters filters) {
        this.script = script;
        this.families = families;
        Stream.concat(filters.targets().stream(), filters.limited().stream())
                .flatMap(it -> it.permits().stream())
                .map(Permit::clients)
                .filter(Objects::nonNull)
                .forEach(it -> listings.merge(it, 1, Integer::sum));
    }

    void addForSources(String chain, List<Permit> permits) {
        add(chain, permits, " saddr ");
    }

    void addForDestinations(String chain, List<Permit> permits) {
        add(chain, permits, " daddr ");
    }

    private void add(String chain, List<Permit> all, String field) {
        Map<Optional<Clients>, List<Permit>> byClients =
                all.stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> Optional.ofNullable(it.clients()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        byClients.forEach(
                (clients, permits) -> {
                    List<String> addresses =
                            clients.map(it -> addressMatches(it, field)).orElse(List.of(""));
                    if (addresses.isEmpty()) {
                        return; // nothing has the name
                    }
                    for (String port : portMatches.computeIfAbsent(permits, this::addPorts)) {
                        addresses.forEach(it -> script.add(chain, it + port + "return"));
                    }
                });
    }

    private List<String> addressMatches(Clients clients, String field) {
        return operands.computeIfAbsent(clients, this::addAddresses).stream()
                .map(it -> it.family.match + field + it.value + " ")
                .toList();
    }

    /// A rarely listed name with one address gets no set, because the kernel finds sets in a list,
    /// so there should be few.
    private List<Operand> addAddresses(Clients clients) {
        List<IpAddress> addresses = clients.addresses();
        boolean hasSet = addresses.size() > 1 || listings.getOrDefault(clients, 0) > FEW_ENTRIES;
        List<Operand> all = new ArrayList<>();
        for (Family family : families) {
            if (hasSet) {
                String set = "wr_from" + family.version + "_" + clients.key();
                script.admittingSet(
                        set,
                        "typeof " + family.match + " saddr",
                        addresses.stream().map(family.address));
                all.add(new Operand(family, "@" + set));
            } else {
                addresses.forEach(
                        it -> all.add(new Operand(family, family.address.apply(it).toString())));
            }
        }
        return all;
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

    static String range(int first, int last) {
        return first + (first == last ? "" : "-" + last);
    }
}
