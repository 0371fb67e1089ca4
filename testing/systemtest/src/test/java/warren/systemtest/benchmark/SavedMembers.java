// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.Claim;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.store.NamesFile;
import warren.cluster.store.StateFiles;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Adds silent members and their names to a stopped agent's state.
final class SavedMembers {
    private final Path state;
    private final StateFiles.Records saved;
    private final List<KnownNode> nodes;
    private final List<NamePage> pages = new ArrayList<>();
    private final Random random = new Random(1);

    SavedMembers(WarrenNode node) throws IOException {
        state = node.machine().file("/var/lib/warren");
        saved = StateFiles.parseRecords(Files.readAllBytes(state.resolve("records")));
        nodes = new ArrayList<>(saved.nodes());
    }

    List<IpPrefix> freeBlocks(int count, int length) {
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

    /// @param names the content of each of the member's pages
    NodeId add(IpPrefix block, List<List<NamedAddress>> names) {
        Identity identity = Identity.generate(random);
        NodeContent content =
                AbsentMembers.content("10.200.0", nodes.size() + 2, random)
                        .withClaims(List.of(new Claim(block, 1)));
        nodes.add(
                new KnownNode(
                        NodeRecord.sign(content, identity, saved.cluster().id()),
                        MemberState.ALIVE,
                        1));
        for (int page = 0; page < names.size(); page++) {
            pages.add(NamePage.sign(page, 1, names.get(page), identity, saved.cluster().id()));
        }
        return identity.key().id();
    }

    void save() throws IOException {
        Files.write(state.resolve("records"), StateFiles.records(saved.cluster(), nodes));
        Files.write(state.resolve("names"), NamesFile.encode(pages));
    }
}
