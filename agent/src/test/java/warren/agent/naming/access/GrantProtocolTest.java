// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.Claim;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// One holder and one issuer on a network that loses, repeats and reorders datagrams.
class GrantProtocolTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final NodeId HOLDER = new NodeId(1, 1);

    private final Random random = new Random(SEED);
    private final List<byte[]> network = new ArrayList<>();
    private StateFile<Map<NodeId, Set<NamedAddress>>> file;
    private IssuedGrants issuer;
    private GrantSession holder = new GrantSession(Set.of());
    private Set<NamedAddress> names = Set.of();
    private Set<NamedAddress> listed = Set.of();
    private Set<NamedAddress> ruleset = Set.of();
    private long now;

    @Test
    void onlyTheEarliestOfVeryManyDroppedHoldersLoseTheirGrants(@TempDir Path directory)
            throws IOException {
        Set<NamedAddress> web = Set.of(new NamedAddress("web", IpAddress.parse("10.100.0.9")));
        int count = IssuedGrants.MAX_DROPPED_HOLDERS + 2;
        Map<NodeId, Set<NamedAddress>> byHolder = new TreeMap<>();
        for (int number = 0; number < count; number++) {
            byHolder.put(new NodeId(0, number), web);
        }
        file = new GrantsFile(new NodeId(2, 2)).in(StateDirectory.open(directory), "grants");
        file.save(byHolder);
        issuer = new IssuedGrants(file, random);

        // The holder with the highest number is dropped first; number 0 stays a member.
        issuer.discard(_ -> false, id -> id.low() == count - 1);
        issuer.discard(_ -> false, id -> id.low() > 0);

        byHolder.remove(new NodeId(0, count - 1));
        assertEquals(byHolder, issuer.stale(Set.of(), _ -> true));
    }

    @Test
    void beyondTheLimitAHolderKeepsItsGrantsButGetsNoMore(@TempDir Path directory)
            throws IOException {
        Set<NamedAddress> hundred =
                IntStream.range(0, 100)
                        .mapToObj(it -> new NamedAddress("web", IpAddress.v4(it)))
                        .collect(Collectors.toSet());
        Map<NodeId, Set<NamedAddress>> byHolder = new TreeMap<>();
        for (int number = 1; number < IssuedGrants.MAX_GRANTS / 100; number++) {
            byHolder.put(new NodeId(0, number), hundred);
        }
        file = new GrantsFile(new NodeId(2, 2)).in(StateDirectory.open(directory), "grants");
        file.save(byHolder);
        issuer = new IssuedGrants(file, random);
        Set<NamedAddress> more = new HashSet<>(hundred);
        more.add(new NamedAddress("db", IpAddress.v4(100)));

        assertEquals(hundred, request(hundred));
        assertEquals(Set.of(), issuer.refused());
        assertEquals(hundred, request(more));
        assertEquals(Set.of(HOLDER), issuer.refused());
    }

    private Set<NamedAddress> request(Set<NamedAddress> wanted) throws IOException {
        var retry =
                (GrantMessage.Retry)
                        issuer.respond(
                                HOLDER, new GrantMessage.Request(1, 0, wanted, Set.of()), wanted);
        var request = new GrantMessage.Request(2, retry.token(), wanted, Set.of());
        return ((GrantMessage.Granted) issuer.respond(HOLDER, request, wanted)).grants();
    }

    @Test
    void theIssuerHasSavedWhateverTheHolderAdmits(@TempDir Path directory) throws IOException {
        file = new GrantsFile(new NodeId(2, 2)).in(StateDirectory.open(directory), "grants");
        issuer = new IssuedGrants(file, random);
        for (int round = 0; round < 40; round++) {
            for (int step = 0; step < 300; step++) {
                disturb();
                assertTrue(saved().containsAll(ruleset), "seed " + SEED);
            }
            listed = names;
            network.clear();
            holder.recalled();
            for (int step = 0; step < 10; step++) {
                send();
                while (!network.isEmpty()) {
                    deliver(network.removeFirst());
                }
                load();
            }
            send();
            assertEquals(
                    List.of(names, names, List.of()),
                    List.of(ruleset, saved(), network),
                    "seed " + SEED);
        }
    }

    @Test
    void aGrantWaitsUntilTheTunnelRoutesItsAddressToTheIssuer(@TempDir Path directory)
            throws IOException {
        NodeRecord own = record(List.of());
        NodeRecord owner = record(List.of(new Claim(IpPrefix.parse("10.100.4.0/26"), 1)));
        var access =
                new AccessControl(
                        StateDirectory.open(directory),
                        RuntimeBackup.in(directory),
                        own.id(),
                        random);
        Set<NamedAddress> web = Set.of(new NamedAddress("web", IpAddress.parse("10.100.4.2")));
        Member member = new Member(owner, IpAddress.parse("fd00::1"), MemberState.ALIVE, 0);
        GrantSession session = access.held.session(owner.id());

        for (NetworkMap routed : List.of(TestMaps.of(own), TestMaps.of(own, member))) {
            access.setRouted(routed);
            now += TimeUnit.SECONDS.toNanos(2);
            long number = session.poll(web, 1, random, now).number();
            access.accept(owner.id(), new GrantMessage.Granted(number, 0, web));

            assertEquals(routed.peers().isEmpty() ? Set.of() : web, session.admitted());
        }
    }

    private NodeRecord record(List<Claim> claims) {
        NodeContent content = TestNodes.node("n", 1).own().content().withClaims(claims);
        return NodeRecord.sign(content, Identity.generate(random), TestNodes.CLUSTER);
    }

    @Test
    void hasAFixedLayout() {
        var request =
                new GrantMessage.Request(
                        1,
                        2,
                        Set.of(new NamedAddress("web", IpAddress.parse("10.100.0.2"))),
                        Set.of());
        byte[] bytes =
                HexFormat.of()
                        .parseHex(
                                "03"
                                        + "0000000000000001"
                                        + "0000000000000002"
                                        + "0001037765620a640002"
                                        + "0000");
        assertArrayEquals(bytes, request.encode());
        for (int length = 0; length < bytes.length; length++) {
            assertNull(GrantMessage.parse(Arrays.copyOf(bytes, length)));
        }
    }

    private Set<NamedAddress> saved() throws IOException {
        return file.load().getOrDefault(HOLDER, Set.of());
    }

    private void disturb() throws IOException {
        switch (random.nextInt(30)) {
            case 0 -> names = someNames();
            case 1 -> listed = someNames();
            case 2 -> holder.retain(someNames()::contains);
            case 3 -> holder = new GrantSession(ruleset);
            case 4 -> issuer = new IssuedGrants(file, random);
            case 5 -> holder.recalled();
            case 6, 7 -> load();
            case 8, 9, 10, 11 -> send();
            default -> {
                if (!network.isEmpty()) {
                    int age =
                            random.nextInt(random.nextBoolean() ? 1 : Math.min(12, network.size()));
                    deliver(network.reversed().get(age));
                }
            }
        }
    }

    private Set<NamedAddress> someNames() {
        return IntStream.range(0, 4)
                .filter(_ -> random.nextBoolean())
                .mapToObj(i -> new NamedAddress("web", IpAddress.v4(i)))
                .collect(Collectors.toSet());
    }

    private void load() {
        ruleset = holder.admitted();
        holder.committed();
    }

    private void send() {
        now += TimeUnit.SECONDS.toNanos(2);
        Stream.ofNullable(holder.poll(listed, 1, random, now))
                .forEach(it -> network.add(it.encode()));
    }

    private void deliver(byte[] datagram) throws IOException {
        switch (GrantMessage.parse(datagram)) {
            case GrantMessage.Request it -> network.add(issuer.respond(HOLDER, it, names).encode());
            case GrantMessage.Granted it -> holder.granted(it, _ -> true);
            case GrantMessage.Retry it -> holder.retry(it);
            case GrantMessage.Recall _ -> holder.recalled();
        }
    }
}
