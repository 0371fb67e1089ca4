// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.Machine;
import warren.lab.WarrenNode;

/// Containers for parity and DNS tests. Clients run on the near host and servers on the far host;
/// on a bridge, these are the same. Options are separated by spaces.
public final class Deployment {
    /// An IPv4-only web server. `/hostname` identifies the container.
    public static final String[] HTTPD = {
        "busybox", "httpd", "-f", "-p", "0.0.0.0:80", "-h", "/etc"
    };

    private static final Pattern IPV4 = Pattern.compile("\\d+(\\.\\d+){3}");

    final Docker near;
    final Docker far;

    /// A machine on the LAN without containers.
    final Machine outside;

    /// The nodes on the near and the far host; none on a bridge.
    private final List<WarrenNode> nodes;

    private final String driverOptions;
    private final Map<String, String> pids = new HashMap<>();
    private final List<Engines> engines = new ArrayList<>();
    private final Map<String, String> containersByAddress = new HashMap<>();

    public Deployment(Docker near, Docker far, String driverOptions) {
        this(near, far, driverOptions, null, List.of());
    }

    private Deployment(
            Docker near,
            Docker far,
            String driverOptions,
            Machine outside,
            List<WarrenNode> nodes) {
        this.driverOptions = driverOptions;
        this.near = near;
        this.far = far;
        this.outside = outside;
        this.nodes = nodes;
    }

    public static Deployment onBridges(Docker host, Machine outside) {
        return new Deployment(host, host, "--driver=bridge", outside, List.of());
    }

    public static Deployment onWarren(DockerCluster cluster) {
        return new Deployment(
                cluster.onA,
                cluster.onB,
                "--driver=warren --ipam-driver=warren",
                cluster.gateway,
                List.of(cluster.a, cluster.b));
    }

    /// The machine's IPv4 address on the LAN.
    static String addressOf(Machine machine) {
        return Manual.find("inet ([0-9.]+)", machine.sh("ip -4 address show eth0")).getFirst();
    }

    /// Runs a command in the namespaces of a container's process. This costs a small fraction of an
    /// engine's `exec`.
    static Command.Result inContainer(Machine machine, String pid, String... command) {
        Stream<String> enter =
                Stream.of("nsenter", "--target=" + pid, "--mount", "--net", "--uts", "--pid");
        return machine.run(Stream.concat(enter, Stream.of(command)).toArray(String[]::new));
    }

    /// Runs a script in a container that [#start] started on the near host. It must succeed.
    public String sh(String container, String script) {
        return inContainer(near.machine(), pid(container), "sh", "-ec", script)
                .orFail()
                .out()
                .strip();
    }

    String pid(String container) {
        return pids.get(container);
    }

    /// The containers of all engines, for each host. The first call starts them.
    public List<Engines> engines() {
        if (engines.isEmpty() && nodes.isEmpty()) {
            engines.add(new Engines(near, null));
        }
        for (int i = engines.size(); i < nodes.size(); i++) {
            WarrenNode node = nodes.get(i);
            engines.add(
                    new Engines(i == 0 ? near : far, () -> node.warren("cni", "enable").orFail()));
        }
        return engines;
    }

    /// Waits until the containers of all engines have joined the fast path, on nodes that use it. A
    /// CNI container joins about 20 s after it starts, and the kernel drops packets to the
    /// container while the agent adds the qdisc. Tests that send each UDP query only once must not
    /// overlap with that.
    public void awaitFastPath() {
        for (int i = 0; i < nodes.size(); i++) {
            for (Engines.Server server : engines().get(i).servers) {
                awaitFastPath(nodes.get(i), server.addresses().getFirst());
            }
        }
    }

    private static void awaitFastPath(WarrenNode node, String address) {
        Machine host = node.machine();
        String link = Manual.find("dev (\\S+)", host.sh("ip route get " + address)).getFirst();
        node.await(
                address + " joins the fast path",
                agent ->
                        !agent.fastPath().active()
                                || host.sh("tc qdisc show dev " + link).contains("clsact"));
    }

    public List<Engines.Server> engineServers() {
        return engines().stream().flatMap(host -> host.servers.stream()).toList();
    }

    public void createNetwork(String arguments) {
        String create = "docker network create " + driverOptions + " " + arguments;
        Stream.of(near, far).distinct().forEach(host -> host.machine().sh(create));
    }

    public void start(Docker host, String name, String options) {
        host.run(name, List.of(options.split(" ")), HTTPD);
        recordAddresses(host, name);
    }

    public void recordAddresses(Docker host, String name) {
        String addresses =
                host.inspect(
                        name,
                        "{{.State.Pid}} {{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}");
        pids.put(name, addresses.split(" ", 2)[0]);
        IPV4.matcher(addresses).results().forEach(it -> containersByAddress.put(it.group(), name));
    }

    /// Replaces each container's address with `<NAME>`, so that the two sides can be compared.
    public String normalize(String output) {
        return IPV4.matcher(output.strip().replaceAll("\\s+", " "))
                .replaceAll(it -> label(it.group()));
    }

    private String label(String address) {
        String container = containersByAddress.get(address);
        return container == null ? address : "<" + container + ">";
    }

    /// The sorted records, `NODATA` or the error code. If UDP and TCP disagree, it returns both.
    public String dig(String client, String query) {
        String script = "dig +noall +comments +answer +tries=1 +time=20 %1$s +notcp %1$s +tcp";
        String[] replies = sh(client, script.formatted(query)).split("status: ", -1);
        assertEquals(3, replies.length, String.join("", replies));
        String udp = summarize(replies[1]);
        String tcp = summarize(replies[2]);
        return udp.equals(tcp) ? udp : "UDP " + udp + ", TCP " + tcp;
    }

    public void awaitAnswer(String client, String query, String expected) {
        Await.until(
                query + " is " + expected,
                Await.TIMEOUT,
                () -> dig(client, query).equals(expected),
                () -> dig(client, query));
    }

    private String summarize(String reply) {
        if (!reply.startsWith("NOERROR")) {
            return reply.substring(0, reply.indexOf(','));
        }
        List<String> records =
                Manual.find("\\sIN\\s+\\w+\\s+(\\S+)", reply).stream()
                        .map(this::normalize)
                        .sorted()
                        .toList();
        return records.isEmpty() ? "NODATA" : String.join(" ", records);
    }

    /// Resolves names with glibc as the very first action of a new container.
    public String firstLookup(String options, String names) {
        Command.Result result =
                near.runAttached(
                        List.of(options.split(" ")), ("getent ahosts " + names).split(" "));
        return String.join(" ", Manual.find("(\\S+) +STREAM", result.out())) + result.err();
    }
}
