// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import warren.control.NodeStatus;
import warren.control.PeerStatus;

/// The demo's script: the steps in order, and the text for each. Confined to one thread.
final class Demo {
    private static final Duration CONVERGENCE_LIMIT = Duration.ofSeconds(60);
    private static final int LOG_LINES = 12;

    private final DemoOptions options;
    private final Narration narration;
    private final Cleanup cleanup;
    private final DemoResult result = new DemoResult();
    private final List<DemoNode> nodes = new ArrayList<>();
    private final List<Netns> containers = new ArrayList<>();

    /// Of each node; empty without `--docker`.
    private final List<DemoDocker> dockers = new ArrayList<>();

    /// Distinguishes the namespaces of demos that run at the same time.
    private final String prefix = Leftovers.prefix();

    Demo(DemoOptions options, Narration narration, Cleanup cleanup) {
        this.options = options;
        this.narration = narration;
        this.cleanup = cleanup;
    }

    DemoResult run() throws IOException, InterruptedException {
        Leftovers.remove();
        Path directory = temporaryDirectory();
        narration.title(
                "Warren demo: "
                        + options.nodes()
                        + " nodes on this machine, nothing simulated. Each node is a network");
        narration.title("namespace with its own daemon; the machine's own network is not touched.");
        Underlay underlay = build(directory);
        if (options.docker()) {
            startDocker(directory);
        }
        long bare = withoutWarren(underlay, directory);
        formCluster();
        underlay.awaitQuietTcp();
        Capture capture =
                Capture.start(
                        underlay.lan(), Underlay.BRIDGE, directory.resolve("after.pcap"), cleanup);
        awaitEachOther();
        attachContainers();
        pingAcross();
        judge(capture);
        compare(bare);
        showStockTool();
        return result;
    }

    /// The last log lines of the agents, for a demo that failed.
    List<String> logTail() {
        List<String> words = new ArrayList<>();
        for (DemoNode node : nodes) {
            for (String line : node.logTail(LOG_LINES)) {
                words.add(node.name() + ": " + line);
            }
        }
        return words;
    }

    private Path temporaryDirectory() throws IOException {
        Path directory = Files.createTempDirectory(prefix);
        cleanup.later(() -> Leftovers.removeDirectory(directory));
        return directory;
    }

    private Underlay build(Path directory) throws IOException, InterruptedException {
        narration.step("A LAN, and " + options.nodes() + " nodes on it, each with a container");
        List<Path> places =
                options.docker() ? PrivateDirectories.WITH_DOCKER : PrivateDirectories.ALL;
        PrivateDirectories.prepare(places, cleanup);
        if (options.docker()) {
            cleanup.later(() -> DemoDocker.removeGroups(prefix));
        }
        Underlay underlay = Underlay.create(prefix + "lan", cleanup);
        for (int i = 0; i < options.nodes(); i++) {
            Netns netns = Netns.create(prefix + nodeName(i), cleanup);
            String address = underlay.connect(netns, nodeName(i));
            nodes.add(new DemoNode(nodeName(i), netns, address, options.launcher(), directory));
        }
        for (DemoNode node : nodes) {
            node.boot(places, cleanup);
            narration.line("%s  %s on the LAN", node.name(), node.underlayAddress());
        }
        return underlay;
    }

    private void startDocker(Path directory) throws IOException {
        for (DemoNode node : nodes) {
            dockers.add(
                    DemoDocker.start(node, prefix, directory.resolve(node.name() + "-docker.log")));
        }
    }

    /// The control experiment: a capture of the LAN without Warren.
    ///
    /// @return the throughput of the bare LAN in Mbit/s
    private long withoutWarren(Underlay underlay, Path directory)
            throws IOException, InterruptedException {
        narration.step("Without Warren: what a tap on that LAN can read");
        Netns from = nodes.get(0).netns();
        String address = nodes.get(1).underlayAddress();
        Capture capture =
                Capture.start(
                        underlay.lan(), Underlay.BRIDGE, directory.resolve("before.pcap"), cleanup);
        Ping ping = Ping.run(from, address);
        CaptureSummary summary = capture.stop(Ping.MARKER);
        result.before(summary);
        narration.line("%s$ %s %s", nodes.get(0).name(), Ping.COMMAND, address);
        narration.line(
                "   %d of %d answered, %.2f ms",
                ping.received(), ping.sent(), ping.averageMillis());
        narration.line(
                "tcpdump on the LAN: %d IP packets, \"%s\" readable in %d of them",
                summary.ip(), Ping.MARKER, summary.marked());
        return Throughput.measure(from, nodes.get(1).netns(), address, cleanup).megabits();
    }

    private void formCluster() throws IOException, InterruptedException {
        narration.step("The cluster: one node makes it, the others join with its token");
        for (DemoNode node : nodes) {
            node.launchAgent();
        }
        for (DemoNode node : nodes) {
            node.awaitAgent();
        }
        DemoNode first = nodes.getFirst();
        first.warren("", "init", "--name", first.name());
        narration.line("%s$ warren init", first.name());
        introduce(0);
        String token = first.warren("", "token");
        for (int i = 1; i < nodes.size(); i++) {
            DemoNode node = nodes.get(i);
            long start = System.nanoTime();
            node.warren(token, "join", "-", "--name", node.name());
            double seconds = (System.nanoTime() - start) / 1e9;
            narration.line(
                    "%s$ warren join -                  # the token on stdin; %.1f s",
                    node.name(), seconds);
            introduce(i);
        }
    }

    private void awaitEachOther() throws IOException, InterruptedException {
        double seconds =
                Await.until(
                        "every node to see every other alive", CONVERGENCE_LIMIT, this::allSeeAll);
        narration.line(
                "tcpdump listens on the LAN from here; every node sees every other alive after %.1f s",
                seconds);
    }

    private void introduce(int index) throws IOException {
        DemoNode node = nodes.get(index);
        NodeStatus status = node.client().status().node();
        if (status == null) {
            throw new DemoException(node.name() + " has joined no cluster");
        }
        result.node(node, status, containerAddress(index));
        narration.line("   WireGuard key  %s  (%s)", status.publicKey(), status.tunnel());
        narration.line("   node address   %s", status.address());
    }

    private boolean allSeeAll() throws IOException {
        for (DemoNode node : nodes) {
            List<PeerStatus> peers = node.client().peers();
            if (peers.size() != nodes.size() - 1
                    || !peers.stream().allMatch(peer -> peer.state().equals("alive"))) {
                return false;
            }
        }
        return true;
    }

    private void attachContainers() throws IOException, InterruptedException {
        narration.step("The containers");
        for (int i = 0; i < nodes.size(); i++) {
            containers.add(options.docker() ? runByDocker(i) : attach(i));
        }
        if (nodes.size() == 2) {
            drawPicture();
        }
    }

    private Netns attach(int index) throws IOException, InterruptedException {
        DemoNode node = nodes.get(index);
        String name = containerName(index);
        String address = containerAddress(index);
        Netns container = Netns.create(prefix + name, cleanup);
        node.warren("", "attach", name, "--netns", container.path().toString(), "--ip", address);
        narration.line("%s$ warren attach %s --ip %s", node.name(), name, address);
        return container;
    }

    private Netns runByDocker(int index) throws IOException, InterruptedException {
        DemoNode node = nodes.get(index);
        String name = containerName(index);
        String address = containerAddress(index);
        dockers.get(index).await();
        node.warren("", "docker", "enable");
        narration.line("%s$ warren docker enable", node.name());
        Netns container = dockers.get(index).run(name, address);
        narration.line(
                "%s$ docker run --network warren --name %s --ip %s IMAGE",
                node.name(), name, address);
        return container;
    }

    private void drawPicture() {
        narration.blank();
        narration.line("   box-a 10.100.0.2                     box-b 10.100.0.3");
        narration.line("      |                                       |");
        narration.line("   node-a  wg0 <------ encrypted ------> wg0  node-b");
        narration.line(
                "   %-15s                %15s",
                nodes.get(0).underlayAddress(), nodes.get(1).underlayAddress());
    }

    private void pingAcross() throws IOException, InterruptedException {
        narration.step("From container to container, with the same marker");
        for (int i = 1; i < nodes.size(); i++) {
            Netns from = containers.getFirst();
            String address = containerAddress(i);
            if (options.docker()) {
                String found = dockers.getFirst().lookUp(containerName(0), containerName(i));
                narration.line(
                        "%s finds %s by its name: %s", containerName(0), containerName(i), found);
            }
            double first = Ping.awaitAnswer(from, address, Duration.ofSeconds(30));
            Ping ping = Ping.run(from, address);
            result.ping(address, ping);
            narration.line("%s$ %s %s", containerName(0), Ping.COMMAND, address);
            narration.line(
                    "   %d of %d answered, %.2f ms (the first answer came after %.1f s)",
                    ping.received(), ping.sent(), ping.averageMillis(), first);
        }
    }

    private void judge(Capture capture) throws IOException, InterruptedException {
        CaptureSummary summary = capture.stop(Ping.MARKER);
        result.after(summary);
        narration.step("What the tap on the LAN saw since the join");
        narration.line("%6d  frames, %d missed by tcpdump", summary.frames(), summary.dropped());
        narration.line(
                "%6d  IP packets from UDP 51820 to UDP 51820 in WireGuard's form: %d handshake, %d data",
                summary.wireguard(), summary.wireguardHandshakes(), summary.wireguardData());
        narration.line("%6d  probes of the path between the nodes, no data", summary.probes());
        if (summary.reconnects() > 0) {
            narration.line(
                    "%6d  TCP packets of nodes reconnecting, encrypted", summary.reconnects());
        }
        narration.line("%6d  IP packets of any other kind", summary.otherIp());
        narration.line("%6d  ARP frames: who has which address on the LAN, no data", summary.arp());
        narration.line("%6d  frames of any other kind", summary.otherFrames());
        narration.line("%6d  frames in which \"%s\" can be read", summary.marked(), Ping.MARKER);
    }

    private void compare(long bare) throws IOException, InterruptedException {
        narration.step("Throughput: iperf3, one TCP stream");
        long overlay =
                Throughput.measure(
                                containers.get(0), containers.get(1), containerAddress(1), cleanup)
                        .megabits();
        result.throughput(bare, overlay);
        narration.line("%,9d Mbit/s  from container to container", overlay);
        narration.line(
                "%,9d Mbit/s  on the bare LAN, without encryption and without leaving the kernel",
                bare);
    }

    /// Shows the output of the stock `wg`, which knows nothing of Warren.
    private void showStockTool() throws IOException, InterruptedException {
        DemoNode node = nodes.getFirst();
        Tool.Output shown = Tool.output(node.inside("wg", "show"), "", Duration.ofSeconds(10));
        if (shown.succeeded()) {
            narration.step("The stock tool on " + node.name() + ": wg show");
            shown.out().strip().lines().limit(16).forEach(line -> narration.line("%s", line));
        }
    }

    /// Prints how to look around, for `--keep`.
    void showAround() {
        narration.blank();
        narration.title("It runs on. To look around, as root in another terminal:");
        for (DemoNode each : nodes) {
            narration.line("# %s: its peers, its tunnel, or whatever you like", each.name());
            narration.line("nsenter -t %d -m -n -p -- %s peers", each.pid(), options.launcher());
            narration.line("nsenter -t %d -m -n -p -- wg show", each.pid());
        }
        narration.line("# a container, and the tap on the LAN");
        narration.line(
                "nsenter --net=%s ping %s", containers.getFirst().path(), containerAddress(1));
        narration.line("ip netns exec %slan tcpdump -n -i %s", prefix, Underlay.BRIDGE);
    }

    private static String nodeName(int index) {
        return "node-" + letter(index);
    }

    private static String containerName(int index) {
        return "box-" + letter(index);
    }

    private static char letter(int index) {
        return (char) ('a' + index);
    }

    /// Must match the picture: 10.100.0.2 on the first node, 10.100.0.3 on the second.
    private static String containerAddress(int index) {
        return "10.100.0." + (2 + index);
    }
}
