// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.BusySignal;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.host.Stubs;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.membership.invitation.Redeemer;
import warren.agent.membership.member.MemberListener;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption;
import warren.cluster.join.RedemptionInitiator;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.secret.EpochSecret;

/// Many hosts that share an address join one member, over real TCP on the loopback.
@Timeout(120)
@ExtendWith(FastCurves.class)
class JoinBurstTest {
    private static final int HOSTS = 50;
    private static final InvitationId OPEN = new InvitationId(1);
    private static final InvitationId EXPIRED = new InvitationId(2);

    @TempDir Path directory;

    private final Host host = new LinuxHost(new FakeTunnel());
    private final SavedNode member = TestNodes.node("member", 1);
    private final List<NodeId> uses = new CopyOnWriteArrayList<>();
    @AutoClose private LoopbackMember running;

    @BeforeEach
    void listen() throws IOException {
        MemberListener ignoring = Stubs.of(MemberListener.class, (_, _, _) -> null);
        running =
                LoopbackMember.start(
                        host,
                        member,
                        directory,
                        ignoring,
                        it ->
                                new JoinServer(
                                        host,
                                        member,
                                        it,
                                        () -> null,
                                        ignoring,
                                        this::decide,
                                        LoopbackMember.secretFile(host, member, directory, it)));
    }

    private Redemption decide(InvitationId id, NodeId holder) {
        if (id.equals(EXPIRED)) {
            return Redemption.Denied.EXPIRED;
        }
        uses.add(holder);
        return new Redemption.Granted(TestNodes.secret());
    }

    /// Without refunds, the rate limit would make the last hosts give up.
    @Test
    void fiftyHostsJoinWithOneUseEach() throws Exception {
        List<Callable<JoinDialer.Welcome>> joins = new ArrayList<>();
        for (int i = 0; i < HOSTS; i++) {
            SavedNode node = TestNodes.node("n" + i, 2 + i);
            joins.add(() -> redeemAndJoin(node));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(HOSTS)) {
            for (Future<JoinDialer.Welcome> join : threads.invokeAll(joins)) {
                assertEquals(member.own(), join.get().joined().responder());
            }
        }
        assertEquals(HOSTS, uses.size());
        assertEquals(HOSTS, running.gossip().view().members().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedOrRepeatedRedemptionsStillExhaustTheLimit(boolean repeated) throws IOException {
        int answered = 0;
        while (answered < HOSTS && isAnswered(repeated ? OPEN : EXPIRED, repeated ? 0 : answered)) {
            answered++;
        }
        assertTrue(answered >= 5 && answered < HOSTS, answered + " redemptions were answered");
    }

    @Test
    void newNodesDoNotExhaustTheLimit() throws IOException {
        for (int i = 0; i < 20; i++) {
            assertTrue(isAnswered(OPEN, i), "redemption " + i);
        }
        for (int i = 0; i < 20; i++) {
            SavedNode node = TestNodes.node("n" + i, 2 + i);
            JoinDialer.Welcome _ =
                    Dialers.of(host, TestNodes.CLUSTER, TestNodes.secret(), node.identity())
                            .join(JoinAddress.tcp(List.of(running.seed())), _ -> node.own());
        }
    }

    /// Returns false if the member is busy.
    private boolean isAnswered(InvitationId id, int holderSeed) throws IOException {
        var target = new JoinAddress.Tcp(running.seed()).resolve().getFirst();
        try (JoinConnection connection = FailedDial.connect(target, host);
                var holder = new RedemptionInitiator(invitation(id))) {
            connection.write(holder.start(host.random()));
            for (byte[] bytes = connection.read(); bytes != null; bytes = connection.read()) {
                if (holder.onBytes(bytes) instanceof RedemptionInitiator.Authenticated) {
                    connection.write(holder.claim(Identity.generate(new Random(holderSeed))));
                }
            }
            return true;
        } catch (BusySignal.BusyException _) {
            return false;
        }
    }

    private JoinDialer.Welcome redeemAndJoin(SavedNode node) throws IOException {
        List<JoinAddress> seeds = JoinAddress.tcp(List.of(running.seed()));
        StateDirectory state = StateDirectory.open(directory.resolve(node.own().name()));
        EpochSecret secret =
                new Redeemer(host, state, invitation(OPEN)).redeem(seeds, _ -> null).secret();
        return Dialers.of(host, TestNodes.CLUSTER, secret, node.identity())
                .joinPatiently(seeds, _ -> node.own());
    }

    private Invitation invitation(InvitationId id) {
        return Invitation.issue(TestNodes.CLUSTER, member.identity(), id, List.of(running.seed()));
    }
}
