// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.agent.machine.container.Readiness;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;
import warren.agent.naming.names.ShareMarker;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.Claim;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireWriter;
import warren.cluster.store.NamesFile;
import warren.cluster.store.StateFiles;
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
        Path state = node.machine().file("/var/lib/warren");
        Path descriptions = Files.createDirectories(state.resolve("descriptions"));
        StateFiles.Records saved =
                StateFiles.parseRecords(Files.readAllBytes(state.resolve("records")));
        List<KnownNode> nodes = new ArrayList<>(saved.nodes());
        List<NamePage> pages = new ArrayList<>();
        Random random = new Random(1);
        for (IpPrefix block : freeBlocks(saved.nodes(), count / PER_NODE, 26)) {
            Identity identity = Identity.generate(random);
            NodeContent content =
                    AbsentMembers.content("10.200.0", nodes.size() + 2, random)
                            .withClaims(List.of(new Claim(block, 1)));
            nodes.add(
                    new KnownNode(
                            NodeRecord.sign(content, identity, saved.cluster().id()),
                            MemberState.ALIVE,
                            1));
            WireWriter file = new WireWriter();
            List<NamedAddress> names = containers(block, shared, file);
            for (int from = 0; from < names.size(); from += NAMES_PER_PAGE) {
                pages.add(
                        NamePage.sign(
                                from / NAMES_PER_PAGE,
                                1,
                                names.subList(from, Math.min(from + NAMES_PER_PAGE, names.size())),
                                identity,
                                saved.cluster().id()));
            }
            Files.write(descriptions.resolve(identity.key().id().toString()), file.toBytes());
        }
        Files.write(state.resolve("records"), StateFiles.records(saved.cluster(), nodes));
        Files.write(state.resolve("names"), NamesFile.encode(pages));
    }

    static List<IpPrefix> freeBlocks(List<KnownNode> nodes, int count, int length) {
        List<IpPrefix> taken =
                nodes.stream()
                        .flatMap(it -> it.record().content().claims().stream())
                        .map(Claim::prefix)
                        .toList();
        int first = (int) IpAddress.parse("10.100.1.0").low();
        return IntStream.iterate(first, it -> it + (1 << (32 - length)))
                .mapToObj(it -> new IpPrefix(IpAddress.v4(it), length))
                .filter(it -> taken.stream().noneMatch(it::overlaps))
                .limit(count)
                .toList();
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
