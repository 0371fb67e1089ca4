// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import warren.agent.machine.container.Readiness;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;
import warren.agent.naming.names.ShareMarker;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;
import warren.control.text.NameHash;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Writes Compose containers, 50 on each silent member, into a stopped agent's state. No replica
/// on a live node replaces them, so discovery lists them all.
final class SavedContainers {

    private static final int PER_NODE = 50;
    private static final int NAMES_PER_PAGE = 32;
    static final int COUNT = 5000;

    private SavedContainers() {}

    static void add(WarrenNode node, int count, boolean shared) throws IOException {
        Path descriptions =
                Files.createDirectories(node.machine().file("/var/lib/warren/descriptions"));
        var members = new SavedMembers(node);
        for (IpPrefix block : members.freeBlocks(count / PER_NODE, 26)) {
            WireWriter file = new WireWriter();
            List<NamedAddress> names = containers(block, shared, file);
            NodeId id =
                    members.add(
                            block,
                            names.stream().gather(Gatherers.windowFixed(NAMES_PER_PAGE)).toList());
            Files.write(descriptions.resolve(id.toString()), file.toBytes());
        }
        members.save();
    }

    /// Returns the names of one node's containers, and appends their descriptions to `file`.
    private static List<NamedAddress> containers(IpPrefix block, boolean shared, WireWriter file) {
        List<NamedAddress> names = new ArrayList<>();
        for (int i = 1; i <= PER_NODE; i++) {
            IpAddress address = IpAddress.v4((int) block.address().low() + i);
            String service = "app" + (address.low() & 0xffff);
            EncodedDescription description = describe(service);
            file.u32(description.hash()).u16(description.length()).put(description.toBytes());
            Stream.of(service, description.decode().name(), description.shortId())
                    .forEach(it -> names.add(new NamedAddress(it, address)));
            if (shared) {
                names.add(
                        new NamedAddress(
                                ShareMarker.encode(description.toShare(Readiness.READY)), address));
            }
        }
        return names;
    }

    /// About 400 bytes.
    private static EncodedDescription describe(String service) {
        String router = "traefik.http.routers." + service;
        Map<String, String> labels =
                Map.of(
                        "com.docker.compose.project",
                        "shop",
                        "com.docker.compose.service",
                        service,
                        router + ".rule",
                        "Host(`" + service + ".example.com`)",
                        router + ".entrypoints",
                        "websecure",
                        router + ".tls.certresolver",
                        "letsencrypt",
                        "traefik.http.services." + service + ".loadbalancer.server.port",
                        "8080");
        return EncodedDescription.of(
                new Description(
                                NameHash.of(service, 32),
                                true,
                                "shop-" + service + "-1",
                                "example.com/shop/" + service + ":1.0.0",
                                new ShareLabel("traefik"),
                                List.of(new Description.Port(8080, "tcp")),
                                new TreeMap<>(labels),
                                List.of(),
                                0)
                        .encode());
    }
}
