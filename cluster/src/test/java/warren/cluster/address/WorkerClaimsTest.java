// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WorkerLimits;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// An admin's claim beats any overlapping claim of a worker.
@ExtendWith(FastCurves.class)
final class WorkerClaimsTest {
    private static final OverlayNetwork NETWORK = OverlayNetwork.DEFAULT;
    private static final Identity ADMIN = Nodes.identity(1);
    private static final Identity WORKER = Nodes.identity(2);
    private static final Claim BLOCK = Nodes.claim("10.100.1.0/26", 40);
    private static final IpAddress DB = IpAddress.parse("10.100.1.5");
    private static final long SEED = Long.getLong("warren.seed", 1);

    private final Random random = new Random(SEED);
    private final AddressPlan admin = new AddressPlan(NETWORK, ADMIN.id(), random);
    private final AddressPlan worker = new AddressPlan(NETWORK, WORKER.id(), random);

    private static List<Member> asWorker(Claim... claims) {
        NodeRecord record =
                NodeRecord.sign(
                        Nodes.content("vps", 1, claims).withLimits(Nodes.LIMITS),
                        WORKER,
                        Nodes.CLUSTER);
        return List.of(
                new Member(
                        record, NodeAddress.of(Nodes.CLUSTER, record.id()), MemberState.ALIVE, 0));
    }

    @Test
    void noClaimOfAWorkerChangesAnAdminsAddressesOrClaims() {
        admin.restoreClaims(List.of(BLOCK));
        admin.adopt("db", DB);
        for (int round = 0; round < 100; round++) {
            List<Claim> claims = new ArrayList<>();
            for (int i = random.nextInt(8); i >= 0; i--) {
                IpAddress inBlock = IpAddress.parse("10.100.1." + random.nextInt(8));
                IpPrefix prefix = new IpPrefix(inBlock, 26 + random.nextInt(7));
                long lamport = random.nextBoolean() ? 1 : 1_000_000;
                claims.add(new Claim(prefix, lamport, prefix.isSingle() && random.nextBoolean()));
            }
            List<Member> others = asWorker(claims.toArray(Claim[]::new));
            String context = "seed " + SEED + ": " + claims;

            assertEquals(List.of(), admin.resolve(others, round), context);
            assertEquals(List.of(BLOCK), admin.claims(), context);
            var owners = AddressOwners.of(NETWORK, ADMIN.id(), false, admin.claims(), others);
            for (int last = 0; last < 8; last++) {
                assertEquals(
                        ADMIN.id(), owners.owner(IpAddress.parse("10.100.1." + last)), context);
            }
        }
        IpAddress fixed = IpAddress.parse("10.100.9.9");
        admin.allocate("new", fixed, asWorker(new Claim(IpPrefix.of(fixed), 1, true)), 100);
        assertEquals(BLOCK.lamport() + 1, admin.claims().getLast().lamport());
    }

    @Test
    void anAdminThatHasLostItsClaimsKeepsItsContainersAddresses() {
        admin.adopt("db", DB);
        List<Member> others = asWorker(new Claim(IpPrefix.of(DB), 1));
        assertEquals(List.of(), admin.resolve(others, 0));
        assertEquals(
                ADMIN.id(),
                AddressOwners.of(NETWORK, ADMIN.id(), false, admin.claims(), others).owner(DB));
    }

    @Test
    void anAdminDoesNotAssignAnAddressThatAWorkerUses() {
        assertInstanceOf(
                Allocation.Refused.class,
                admin.allocate("db", DB, asWorker(new Claim(IpPrefix.of(DB), 1)), 0));
    }

    @Test
    void aWorkerGivesUpAnAddressInAnAdminsBlock() {
        worker.limitTo(Nodes.LIMITS, Object::toString);
        worker.restoreClaims(List.of(new Claim(BLOCK.prefix(), 1)));
        worker.adopt("db", DB);
        List<Member> others = List.of(Nodes.member(ADMIN, MemberState.ALIVE, BLOCK));

        assertEquals(
                List.of(new AddressPlan.Conflict(DB, "db", ADMIN.id())), worker.resolve(others, 0));
        assertEquals(List.of(), worker.claims());
        assertInstanceOf(
                Allocation.Refused.class,
                worker.allocate("web", IpAddress.parse("10.100.1.6"), others, 0));
    }

    @Test
    void aWorkerClaimsOnlyInItsNetworks() {
        var limits = new WorkerLimits(NETWORK, Map.of(1, 0), Set.of(), false, null);
        worker.limitTo(limits, Object::toString);
        worker.prepare(List.of(), 0);
        for (Allocation outside :
                List.of(
                        worker.allocate("a", null, List.of(), 0),
                        worker.allocate("b", DB, List.of(), 0),
                        worker.allocateIn(IpPrefix.parse("10.100.193.0/24"), "c", List.of(), 0))) {
            String message = assertInstanceOf(Allocation.Refused.class, outside).message();
            assertTrue(message.contains("its invitation does not list the network"), message);
        }
        worker.adopt("d", DB);
        worker.resolve(List.of(), 0);

        assertInstanceOf(
                Allocation.Given.class,
                worker.allocateIn(IpPrefix.parse("10.100.192.0/24"), "e", List.of(), 0));
        assertTrue(worker.claims().stream().allMatch(limits::allows), worker.claims()::toString);
    }
}
