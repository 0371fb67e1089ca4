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
import warren.control.Routes;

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

    /// One per node; empty without `--docker`.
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
                        + " real nodes on this machine. Each node is a network namespace");
        narration.title("with its own agent. The host's network is not changed.");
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
        checkCapture(capture);
        measureThroughput(bare);
        showWg();
        return result;
    }

    /// The last log lines of the agents, for a demo that failed.
    List<String> logTail() {
        List<String> lines = new ArrayList<>();
        for (DemoNode node : nodes) {
            for (String line : node.logTail(LOG_LINES)) {
                lines.add(node.name() + ": " + line);
            }
        }
        return lines;
    }

    private Path temporaryDirectory() throws IOException {
        Path directory = Files.createTempDirectory(prefix);
        cleanup.later(() -> Leftovers.removeDirectory(directory));
        return directory;
    }

    private Underlay build(Path directory) throws IOException, InterruptedException {
        narration.step("Create a LAN with " + options.nodes() + " nodes");
        List<Path> directories =
                options.docker() ? PrivateDirectories.WITH_DOCKER : PrivateDirectories.ALL;
        PrivateDirectories.prepare(directories, cleanup);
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
            node.boot(directories, cleanup);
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
        narration.step("Capture a ping on the LAN without Warren");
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
                "   %d of %d replies, %.2f ms", ping.received(), ping.sent(), ping.averageMillis());
        narration.line(
                "tcpdump on the LAN: %d IP packets, \"%s\" readable in %d of them",
                summary.ip(), Ping.MARKER, summary.marked());
        return Throughput.measure(from, nodes.get(1).netns(), address, cleanup);
    }

    private void formCluster() throws IOException, InterruptedException {
        narration.step("Form the cluster: one node creates it, the others join with its token");
        for (DemoNode node : nodes) {
            node.launchAgent();
        }
        for (DemoNode node : nodes) {
            node.awaitAgent();
        }
        DemoNode first = nodes.getFirst();
        first.warren("", "init", "--name", first.name());
        narration.line("%s$ warren init", first.name());
        printNode(0);
        String token = first.warren("", "token");
        for (int i = 1; i < nodes.size(); i++) {
            DemoNode node = nodes.get(i);
            long start = System.nanoTime();
            node.warren(token, "join", "-", "--name", node.name());
            double seconds = (System.nanoTime() - start) / 1e9;
            narration.line(
                    "%s$ warren join -                  # token on stdin; %.1f s",
                    node.name(), seconds);
            printNode(i);
        }
    }

    private void awaitEachOther() throws IOException, InterruptedException {
        double seconds =
                Await.until("all nodes to see each other", CONVERGENCE_LIMIT, this::allSeeAll);
        narration.line(
                "tcpdump is now capturing the LAN; all nodes see each other after %.1f s", seconds);
    }

    private void printNode(int index) throws IOException {
        DemoNode node = nodes.get(index);
        NodeStatus status = node.agent().call(Routes.STATUS).node();
        if (status == null) {
            throw new DemoException(node.name() + " has not joined a cluster");
        }
        result.node(node, status, containerAddress(index));
        narration.line("   WireGuard key  %s  (%s)", status.publicKey(), status.tunnel());
        narration.line("   node address   %s", status.address());
    }

    private boolean allSeeAll() throws IOException {
        for (DemoNode node : nodes) {
            List<PeerStatus> peers = node.agent().call(Routes.PEERS);
            if (peers.size() != nodes.size() - 1
                    || !peers.stream().allMatch(peer -> peer.state().equals("alive"))) {
                return false;
            }
        }
        return true;
    }

    private void attachContainers() throws IOException, InterruptedException {
        narration.step("Attach a container to each node");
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
        narration.step("Ping between containers with the same marker");
        for (int i = 1; i < nodes.size(); i++) {
            Netns from = containers.getFirst();
            String address = containerAddress(i);
            if (options.docker()) {
                String found = dockers.getFirst().lookUp(containerName(0), containerName(i));
                narration.line("%s resolves %s to %s", containerName(0), containerName(i), found);
            }
            double first = Ping.awaitAnswer(from, address, Duration.ofSeconds(30));
            Ping ping = Ping.run(from, address);
            result.ping(address, ping);
            narration.line("%s$ %s %s", containerName(0), Ping.COMMAND, address);
            narration.line(
                    "   %d of %d replies, %.2f ms (first reply after %.1f s)",
                    ping.received(), ping.sent(), ping.averageMillis(), first);
        }
    }

    private void checkCapture(Capture capture) throws IOException, InterruptedException {
        CaptureSummary summary = capture.stop(Ping.MARKER);
        result.after(summary);
        narration.step("Check the LAN capture since the join");
        narration.line("%6d  frames, %d missed by tcpdump", summary.frames(), summary.dropped());
        narration.line(
                "%6d  WireGuard packets on UDP port 51820: %d handshake, %d data",
                summary.wireguard(), summary.wireguardHandshakes(), summary.wireguardData());
        narration.line("%6d  path probes (no user data)", summary.probes());
        if (summary.reconnects() > 0) {
            narration.line(
                    "%6d  TCP packets from reconnecting nodes (encrypted)", summary.reconnects());
        }
        narration.line("%6d  other IP packets", summary.otherIp());
        narration.line("%6d  ARP frames (no user data)", summary.arp());
        narration.line("%6d  other frames", summary.otherFrames());
        narration.line("%6d  frames with \"%s\" readable", summary.marked(), Ping.MARKER);
    }

    private void measureThroughput(long bare) throws IOException, InterruptedException {
        narration.step("Measure throughput: iperf3, one TCP stream");
        long overlay =
                Throughput.measure(
                        containers.get(0), containers.get(1), containerAddress(1), cleanup);
        result.throughput(bare, overlay);
        narration.line("%,9d Mbit/s  from container to container", overlay);
        narration.line("%,9d Mbit/s  directly on the LAN (unencrypted, in the kernel)", bare);
    }

    /// Shows the output of the unmodified `wg`.
    private void showWg() throws IOException, InterruptedException {
        DemoNode node = nodes.getFirst();
        Tool.Output shown = Tool.output(node.inside("wg", "show"), "", Duration.ofSeconds(10));
        if (shown.succeeded()) {
            narration.step("Inspect " + node.name() + " with the standard tool: wg show");
            shown.out().strip().lines().limit(16).forEach(line -> narration.line("%s", line));
        }
    }

    /// Prints commands for exploring the cluster, for `--keep`.
    void printExploreHints() {
        narration.blank();
        narration.title("The cluster is still running. Explore it as root in another terminal:");
        for (DemoNode each : nodes) {
            narration.line("# %s: its peers and its tunnel", each.name());
            narration.line("nsenter -t %d -m -n -p -- %s peers", each.pid(), options.launcher());
            narration.line("nsenter -t %d -m -n -p -- wg show", each.pid());
        }
        narration.line("# ping from a container, and capture the LAN");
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
