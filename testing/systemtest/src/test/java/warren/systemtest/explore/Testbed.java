// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.Office;
import warren.lab.Resources;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.WebProxies;

/// The machines of one scenario, and the applications on them.
///
///     public node 10.9.0.N ──┬── 10.9.0.1N router ── node 10.N.0.2
///     laptop 10.9.0.10N ─────┘
final class Testbed implements AutoCloseable {
    static final String PUBLIC_LAN = "10.9.0.0/24";

    /// The isolated networks.
    static final Map<String, String> SUBNETS =
            Map.of("red", "10.100.200.0/24", "blue", "10.100.201.0/24");

    /// Leads nowhere. Without a default route, a node could not leak plaintext.
    private static final String GATEWAY = "10.9.0.254";

    private final Lan internet = new Lan();
    private final List<Office> offices = new ArrayList<>();
    private final Map<String, Site> sites = new LinkedHashMap<>();
    private final Map<String, Application> applications = new ConcurrentHashMap<>();
    private final Map<String, Machine> laptops = new ConcurrentHashMap<>();

    private volatile Duration roundTrip = Duration.ZERO;

    Testbed() {
        internet.bridge()
                .sh("ip addr add " + GATEWAY + "/24 dev br0; sysctl -qw net.ipv4.ip_forward=1");
    }

    static String launcher(Release release) {
        return release.equals(Release.CURRENT)
                ? Dist.launcher()
                : Fixtures.path("old-release", release.name());
    }

    /// Installs a node without starting its agent.
    Site install(Node node) {
        int number = sites.size() + 1;
        String launcher = launcher(node.release());
        Site site;
        if (node.isPublic()) {
            site =
                    new Site(
                            new WarrenNode(internet.machine(node.name(), number), launcher),
                            internet,
                            number,
                            number,
                            GATEWAY);
            site.addDefaultRoute();
        } else {
            Office office = office(node.uplink(), number);
            site =
                    new Site(
                            new WarrenNode(office.machine(node.name(), 2), launcher),
                            office.lan(),
                            2,
                            10 + number,
                            "10." + number + ".0.1");
        }
        sites.put(node.name(), site);
        site.machine().disableTransmitOffloads();
        site.machine()
                .sh(
                        "rm -f /etc/resolv.conf; echo nameserver "
                                + site.gateway()
                                + " >/etc/resolv.conf");
        site.configure(node);
        Wiretap.install(site);
        return site;
    }

    private Office office(Uplink uplink, int number) {
        Office office =
                Office.on(
                        internet,
                        number,
                        uplink.passesUdp() ? Nat.valueOf(uplink.name()) : Nat.PORT_RESTRICTED);
        offices.add(office);
        if (uplink == Uplink.HTTPS_ONLY) {
            office.allowOnlyHttps();
        } else if (uplink == Uplink.PROXY) {
            office.allowNothing();
            WebProxies.authenticatingSquid(office.router());
        }
        return office;
    }

    Laptop laptop(String name) {
        Machine machine = internet.machine(name, 101 + laptops.size());
        laptops.put(name, machine);
        machine.disableTransmitOffloads();
        return new Laptop(machine);
    }

    Machine device(String name) {
        return Objects.requireNonNull(laptops.get(name), name);
    }

    Lan internet() {
        return internet;
    }

    List<Site> sites() {
        return List.copyOf(sites.values());
    }

    Site site(String node) {
        return Objects.requireNonNull(sites.get(node), node);
    }

    WarrenNode node(String name) {
        return site(name).node();
    }

    /// Extends the timeouts of all applications.
    void expectRoundTrip(Duration longest) {
        roundTrip = longest;
    }

    void startApplication(String name, Path netns, Map<String, String> addresses, String resolver) {
        applications.put(name, new Application(name, netns, addresses, resolver, () -> roundTrip));
    }

    Application application(Workload workload) {
        return Objects.requireNonNull(applications.get(workload.name()), workload.name());
    }

    /// The address to which a flow's source connects.
    String address(Flow flow) {
        return application(flow.from()).addressOf(application(flow.to()));
    }

    @Override
    public void close() {
        List<AutoCloseable> parts = new ArrayList<>(applications.values());
        parts.addAll(offices);
        parts.add(internet);
        Resources.closeAll(parts);
    }
}
