// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings.Ipv6Answers;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeAddress;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Builds the responses for the names and addresses of the overlay network. Thread-safe.
final class Zone {
    private static final String REVERSE_V4 = "([0-9]{1,3}[.]){4}in-addr[.]arpa";
    private static final String REVERSE_V6 = "([0-9a-f][.]){32}ip6[.]arpa";

    private static final String SUFFIX = "." + Names.DOMAIN;
    private static final String SEARCH_SUFFIX = "." + Names.SEARCH_DOMAIN;
    private static final int IPV6_BYTES = 16;

    private final ClusterDescriptor cluster;
    private final IpPrefix ipv6Prefix;
    private final Ipv6Answers ipv6;
    private final RandomGenerator random;

    /// @param random thread-safe; shuffles replicas
    Zone(ClusterDescriptor cluster, Ipv6Answers ipv6, RandomGenerator random) {
        this.cluster = cluster;
        this.ipv6Prefix = NodeAddress.containers(cluster.id());
        this.ipv6 = ipv6;
        this.random = random;
    }

    /// Whether only Warren can know the name, so that it is never forwarded.
    boolean isAuthoritative(String name) {
        return name.endsWith(SUFFIX) || overlayAddress(name) != null;
    }

    /// Null if the client sees no such name in the overlay network.
    byte @Nullable [] lookUp(DnsQuery query, NameTable table, Scope scope) {
        String name = query.name();
        if (name.equals(Names.DOMAIN)) {
            return query.respond(DnsHeader.NOERROR);
        }
        if (name.endsWith(SEARCH_SUFFIX)) {
            return lookUpShort(
                    query, name.substring(0, name.length() - SEARCH_SUFFIX.length()), table, scope);
        }
        if (name.endsWith(SUFFIX)) {
            return lookUpFull(
                    query, name.substring(0, name.length() - SUFFIX.length()), table, scope);
        }
        IpAddress address = overlayAddress(name);
        return address == null
                ? lookUpShort(query, name, table, scope)
                : reverse(query, address, table, scope);
    }

    /// @param local the name without `.warren.internal`
    private byte @Nullable [] lookUpFull(
            DnsQuery query, String local, NameTable table, Scope scope) {
        List<IpAddress> found = scope.find(table, local, true, Selection.BEST_AND_PEERS);
        if (!found.isEmpty()) {
            return respond(query, table, found, ipv6 != Ipv6Answers.OFF && scope.hasIpv6());
        }
        Selector selector = Selector.of(local, Selection.BEST_AND_PEERS);
        List<IpAddress> selected = selector == null ? List.of() : selector.find(table, scope);
        // A name above an existing name exists too (RFC 8020).
        boolean exists =
                !selected.isEmpty()
                        || scope.hasNamesUnder(table, local)
                        || (selector != null
                                && (selector.name.isEmpty()
                                        || scope.hasNamesUnder(table, selector.name)));
        return exists
                ? respond(query, table, selected, ipv6 == Ipv6Answers.ON && scope.hasIpv6())
                : null;
    }

    /// The parts of `web.all`, `web.nearest` or `web.vip`.
    private record Selector(String name, Selection selection, boolean isStable) {
        /// Null if the name has none of these suffixes.
        ///
        /// @param plain the selection for the name without a suffix
        static @Nullable Selector of(String local, Selection plain) {
            int dot = local.lastIndexOf('.');
            String name = local.substring(0, Math.max(dot, 0));
            return switch (local.substring(dot + 1)) {
                case "all" -> new Selector(name, Selection.ALL, false);
                case "nearest" -> new Selector(name, Selection.NEAREST, false);
                case "vip" -> new Selector(name, plain.withoutPeers(), true);
                default -> null;
            };
        }

        /// `NAME.vip` stands for whatever `NAME` does, which may be a node.
        List<IpAddress> find(NameTable table, Scope scope) {
            return scope.find(table, name, isStable, selection);
        }
    }

    /// The IPv4 addresses of the containers that a name stands for, with or without a domain.
    ///
    /// @param selection used unless the name ends in `.all` or `.nearest`
    static List<IpAddress> containers(
            String name, NameTable table, Scope scope, Selection selection) {
        String suffix = name.endsWith(SEARCH_SUFFIX) ? SEARCH_SUFFIX : SUFFIX;
        int end = name.endsWith(suffix) ? name.length() - suffix.length() : name.length();
        String local = name.substring(0, end);
        List<IpAddress> found = scope.find(table, local, false, selection);
        Selector selector = Selector.of(local, selection);
        return found.isEmpty() && selector != null ? selector.find(table, scope) : found;
    }

    /// Whether running containers have this name, but it must lead to none of them. Docker's
    /// resolver would return those on its own host.
    static boolean isReserved(String name, NameTable table, Scope scope) {
        return !scope.isEngineName(name)
                && !containers(name, table, scope.seeingEverything(), Selection.ALL).isEmpty()
                && containers(name, table, scope, Selection.ALL).isEmpty();
    }

    /// A dotted name may also exist in public DNS. As in Docker, an alias hides only its A, AAAA
    /// and MX records. A node that is named after its public host name hides nothing.
    private byte @Nullable [] lookUpShort(
            DnsQuery query, String name, NameTable table, Scope scope) {
        boolean dotted = name.contains(".");
        int type = query.type();
        if ((dotted && type != DnsQuery.A && type != DnsQuery.AAAA && type != DnsQuery.MX)
                || scope.isEngineName(name)) {
            return null;
        }
        List<IpAddress> found = scope.find(table, name, !dotted, Selection.BEST_AND_PEERS);
        if (dotted) { // with `--devices cloud`, a worker could otherwise answer for example.cloud
            found = found.stream().filter(it -> !table.isDeviceOfWorker(name, it)).toList();
        }
        return found.isEmpty()
                ? null
                : respond(query, table, found, ipv6 == Ipv6Answers.ON && scope.hasIpv6());
    }

    /// Other types get an empty response: after NXDOMAIN for AAAA, musl ignores the A records too.
    private byte[] respond(
            DnsQuery query, NameTable table, List<IpAddress> found, boolean withIpv6) {
        if (query.type() != DnsQuery.A && !(query.type() == DnsQuery.AAAA && withIpv6)) {
            return query.respond(DnsHeader.NOERROR);
        }
        List<IpAddress> addresses = new ArrayList<>(found);
        if (query.type() == DnsQuery.AAAA) {
            addresses.removeIf(it -> !table.hasIpv6(it));
            addresses.replaceAll(this::toIpv6);
        }
        Collections.shuffle(addresses, random);
        return query.respondWithAddresses(addresses);
    }

    private byte @Nullable [] reverse(
            DnsQuery query, IpAddress address, NameTable table, Scope scope) {
        // A container's IPv6 address ends with its IPv4 address.
        IpAddress ipv4 = address.isV4() ? address : IpAddress.v4((int) address.low());
        String name = table.nameOf(ipv4);
        ContainerNetwork network = cluster.network().around(ipv4);
        if (name == null
                || !scope.includes(network)
                || !scope.sees(ipv4)
                || !(address.isV4() || toIpv6(ipv4).equals(address))) {
            return null;
        }
        return query.type() == DnsQuery.PTR
                ? query.respondWithName(scope.qualify(name, network))
                : query.respond(DnsHeader.NOERROR);
    }

    /// Null unless this is the reverse name of an address in the overlay network.
    private @Nullable IpAddress overlayAddress(String name) {
        IpAddress address = name.endsWith(".arpa") ? parseReverse(name) : null;
        return address != null
                        && (cluster.network().prefix().contains(address)
                                || ipv6Prefix.contains(address))
                ? address
                : null;
    }

    /// Whether an AAAA response of Docker's, which has no further sections, is for one of our
    /// containers.
    boolean endsWithContainerIpv6(byte[] response) {
        int start = response.length - IPV6_BYTES;
        return start > 0
                && ipv6Prefix.contains(
                        IpAddress.of(Arrays.copyOfRange(response, start, response.length)));
    }

    private IpAddress toIpv6(IpAddress ipv4) {
        return NodeAddress.container(cluster.id(), ipv4);
    }

    /// Null unless `name` is the reverse name of an address (RFC 1035 section 3.5, RFC 3596 2.5).
    ///
    /// @param name in lower case
    private static @Nullable IpAddress parseReverse(String name) {
        if (name.matches(REVERSE_V6)) {
            String digits = name.replace(".ip6.arpa", "").replace(".", "");
            return IpAddress.of(HexFormat.of().parseHex(new StringBuilder(digits).reverse()));
        }
        if (!name.matches(REVERSE_V4)) {
            return null;
        }
        String[] parts = name.split("[.]", -1);
        byte[] bytes = new byte[4];
        for (int i = 0; i < 4; i++) {
            int part = Integer.parseInt(parts[3 - i]);
            if (part > 255) {
                return null;
            }
            bytes[i] = (byte) part;
        }
        return IpAddress.of(bytes);
    }
}
