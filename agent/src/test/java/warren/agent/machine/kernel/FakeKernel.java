// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Family;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.NetworkEvent;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.linux.sysctl.LinkSetting;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// An in-memory network stack that prints its state in the syntax of `ip` and `sysctl`, so that
/// anyone who knows Linux can check a test's expectation.
public final class FakeKernel implements Kernel {
    private final List<Link> links = new ArrayList<>();
    private final List<AssignedAddress> addresses = new ArrayList<>();
    private final List<Route> routes = new ArrayList<>();
    private final List<RuleEntry> rules = new ArrayList<>();
    private final List<VxlanPeer> peers = new ArrayList<>();
    private final Map<String, Integer> settings = new HashMap<>();
    private int changes;
    private Set<Class<?>> refused = Set.of();
    private int snapshots;
    private int lastIndex;
    private final Set<Integer> isolated = new HashSet<>();
    private Consumer<NetworkEvent> listener = _ -> {};

    @Override
    public Link link(String name) {
        return links.stream().filter(it -> it.name().equals(name)).findFirst().orElse(null);
    }

    /// Calls `changed` after each change, like the kernel's events.
    public void watch(Consumer<NetworkEvent> changed) {
        listener = changed;
    }

    /// Adds a link that is down, with the settings that Linux gives new links.
    public Link addLink(String name, String kind, int mtu, @Nullable String alias) {
        Link link = new Link(++lastIndex, name, kind, mtu, false, true, null, alias, 0, 0, -1);
        links.add(link);
        for (LinkSetting setting : LinkSetting.values()) {
            settings.put(key(setting, name), 0);
        }
        settings.put(key(LinkSetting.IPV6_ACCEPT_RA, name), 1);
        for (LinkSetting setting :
                List.of(
                        LinkSetting.IPV4_FORWARDING,
                        LinkSetting.IPV6_FORWARDING,
                        LinkSetting.IPV4_TAG)) {
            settings.putIfAbsent(key(setting, "all"), 0);
        }
        listener.accept(new NetworkEvent.LinkChanged(link));
        return link;
    }

    /// Adds a veth link to a bridge, as Docker does.
    public Link addPort(String name, Link bridge) {
        Link link =
                new Link(
                        ++lastIndex,
                        name,
                        "veth",
                        1500,
                        true,
                        true,
                        null,
                        null,
                        bridge.index(),
                        0,
                        -1);
        links.add(link);
        listener.accept(new NetworkEvent.LinkChanged(link));
        return link;
    }

    public boolean isIsolated(Link port) {
        return isolated.contains(port.index());
    }

    /// Removes a link with its addresses and routes, if it exists.
    public void removeLink(String name) {
        Link link = snapshot().link(name);
        if (link != null) {
            delete(link.index());
            listener.accept(new NetworkEvent.LinkRemoved(link));
        }
    }

    private void delete(int index) {
        String name = name(index);
        settings.keySet().removeIf(key -> key.endsWith(" " + name));
        links.removeIf(link -> link.index() == index);
        addresses.removeIf(address -> address.link() == index);
        routes.removeIf(route -> route.link() == index);
        peers.removeIf(peer -> peer.link() == index);
    }

    /// Adds an address, as an administrator would.
    public void assign(Link link, String address, AssignedAddress.Flag... flags) {
        String[] parts = address.split("/", 2);
        addresses.add(
                new AssignedAddress(
                        link.index(),
                        IpAddress.parse(parts[0]),
                        Integer.parseInt(parts[1]),
                        null,
                        null,
                        Set.of(flags)));
    }

    /// Adds a route, as an administrator would.
    public void route(Route route) {
        routes.add(route);
    }

    /// Adds a rule, as an administrator would.
    public void rule(Rule rule) {
        String any = rule.family() == Family.INET ? "0.0.0.0/0" : "::/0";
        rules.add(new RuleEntry(rule, IpPrefix.parse(any), RuleEntry.Selectors.NONE, 0, 0));
    }

    @Override
    public List<RuleEntry> rules() {
        return List.copyOf(rules);
    }

    public void deleteOurRoutes() {
        routes.removeIf(route -> route.protocol() == RtnetlinkConstants.RTPROT_WARREN);
        listener.accept(NetworkEvent.Resync.OVERFLOW);
    }

    /// How many changes were applied so far.
    public int changes() {
        return changes;
    }

    /// How often the state was read. Each reconcile pass reads it.
    public int snapshots() {
        return snapshots;
    }

    @Override
    public Snapshot snapshot() {
        snapshots++;
        return new Snapshot(
                links, addresses, routes, rules.stream().map(RuleEntry::rule).toList(), peers);
    }

    @Override
    public Snapshot everything() {
        return snapshot();
    }

    @Override
    public @Nullable Integer setting(LinkSetting setting, String link) {
        return settings.get(key(setting, link));
    }

    /// Makes all changes of these types fail from now on.
    public void refuse(Set<Class<?>> types) {
        refused = types;
    }

    @Override
    public void apply(Change change) {
        if (refused.contains(change.getClass())) {
            throw new UncheckedIOException(new IOException("the kernel refuses " + change));
        }
        changes++;
        switch (change) {
            case Change.AddLink(var link) -> {
                addLink(link.name(), "vxlan", 1500, Kernel.ALIAS);
                set(lastIndex, link.settings());
            }
            case Change.SetLink(int index, LinkSettings wanted) -> set(index, wanted);
            case Change.DeleteLink(int index) -> delete(index);
            case Change.IsolatePort(int port) -> isolated.add(port);
            case Change.AddAddress(var address) -> addresses.add(address);
            case Change.DeleteAddress(var address) -> addresses.remove(address);
            case Change.AddRoute(var route) -> {
                if (routes.stream().anyMatch(other -> sameKey(other, route))) {
                    throw new IllegalStateException("exists: " + route);
                }
                routes.add(route);
            }
            case Change.ReplaceRoute(var route) -> {
                routes.removeIf(other -> sameKey(other, route));
                routes.add(route);
            }
            case Change.DeleteRoute(var route) -> routes.remove(route);
            case Change.AddRule(var rule) -> rules.add(rule);
            case Change.DeleteRule(var rule) -> rules.remove(rule);
            case Change.SetPeer(var peer) -> {
                peers.removeIf(other -> other.gateway().equals(peer.gateway()));
                peers.add(peer);
            }
            case Change.DeletePeer(var peer) -> peers.remove(peer);
            case Change.Set(var setting, var link, int value) ->
                    settings.put(key(setting, link), value);
        }
        listener.accept(new NetworkEvent.SettingsChanged(0));
    }

    private void set(int index, LinkSettings wanted) {
        links.replaceAll(
                link ->
                        link.index() != index
                                ? link
                                : new Link(
                                        link.index(),
                                        link.name(),
                                        link.kind(),
                                        wanted.mtu() == null ? link.mtu() : wanted.mtu(),
                                        wanted.up() == null ? link.up() : wanted.up(),
                                        link.carrier(),
                                        wanted.address() == null
                                                ? link.address()
                                                : wanted.address(),
                                        wanted.alias() == null ? link.alias() : wanted.alias(),
                                        link.master(),
                                        link.peer(),
                                        link.peerNamespace()));
    }

    @Override
    public void close() {}

    /// The link that a packet to this address leaves by; null if it is unreachable.
    public @Nullable String route(IpAddress destination) {
        Route best = routeTo(destination);
        return best == null ? null : name(best.link());
    }

    @Override
    public @Nullable Route routeTo(IpAddress destination) {
        Route best = null;
        for (Route route : routes) {
            if (route.destination().contains(destination)
                    && (best == null || isBetter(route, best))) {
                best = route;
            }
        }
        return best == null || best.type() != Route.Type.UNICAST ? null : best;
    }

    private static boolean isBetter(Route one, Route other) {
        int longer = one.destination().length() - other.destination().length();
        return longer > 0 || (longer == 0 && one.priority() < other.priority());
    }

    private static boolean sameKey(Route one, Route other) {
        return one.destination().equals(other.destination())
                && one.table() == other.table()
                && one.priority() == other.priority();
    }

    private static String key(LinkSetting setting, String link) {
        return setting + " " + link;
    }

    /// The whole state, one line per item.
    public String render() {
        StringBuilder text = new StringBuilder();
        for (Link link : links) {
            text.append("link ").append(link.name()).append(" mtu ").append(link.mtu());
            text.append(link.up() ? " up" : " down");
            text.append(link.alias() == null ? "" : " alias " + link.alias()).append('\n');
        }
        for (AssignedAddress address : addresses) {
            text.append("addr ").append(address.cidr());
            text.append(" dev ").append(name(address.link())).append('\n');
        }
        new TreeSet<>(settings.keySet())
                .forEach(
                        key -> {
                            int value = settings.get(key);
                            boolean initial = value == (key.startsWith("IPV6_ACCEPT_RA") ? 1 : 0);
                            text.append(initial ? "" : "sysctl " + key + " = " + value + "\n");
                        });
        for (VxlanPeer peer : peers) {
            text.append("neigh ").append(peer.gateway()).append(" lladdr ");
            text.append(peer.linkAddress()).append(" dst ").append(peer.remote()).append('\n');
        }
        routes.forEach(route -> text.append(text(route)).append('\n'));
        return text.toString();
    }

    private String text(Route route) {
        StringBuilder text = new StringBuilder("route ");
        if (route.type() != Route.Type.UNICAST) {
            text.append(route.type().name().toLowerCase(java.util.Locale.ROOT)).append(' ');
        }
        text.append(route.destination());
        if (route.gateway() != null) {
            text.append(" via ").append(route.gateway());
        }
        if (route.link() != 0) {
            text.append(" dev ").append(name(route.link()));
        }
        if (route.source() != null) {
            text.append(" src ").append(route.source());
        }
        text.append(" proto ").append(route.protocol());
        text.append(" metric ").append(route.priority());
        return text.append(route.mtu() == 0 ? "" : " mtu " + route.mtu()).toString();
    }

    private String name(int index) {
        return links.stream()
                .filter(link -> link.index() == index)
                .map(Link::name)
                .findFirst()
                .orElse("?");
    }
}
