// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.List;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.control.NodeRef;

/// Every problem of [MemberProblems].
public final class MemberSamples {
    private MemberSamples() {}

    public static List<Diagnosis> all() {
        var b = new NodeRef("host-b", "acf977079f5e520dcbb4");
        var at = new HostPort("203.0.113.7", 51820);
        var seed = new JoinAddress.Tcp(at);
        return List.of(
                MemberProblems.denied(JoinFailure.EVICTED, "node-b"),
                MemberProblems.denied(JoinFailure.OUTDATED, null),
                MemberProblems.doubtfulDenial(JoinFailure.EVICTED, b),
                MemberProblems.outdated("host-b", 1, 5),
                MemberProblems.memberAhead("host-b", 1, 5),
                MemberProblems.memberBehind("host-b", 5, 1),
                MemberProblems.unidentifiedAgent(seed, b),
                MemberProblems.incompatible(List.of("host-b")),
                MemberProblems.joinPortInUse(
                        51820,
                        new IOException(
                                "cannot listen for joins on TCP 51820: Address already in use")),
                MemberProblems.secondCluster(),
                MemberProblems.secretFileValid(),
                MemberProblems.stillRunning(b),
                MemberProblems.pending(b, List.of(at), null),
                MemberProblems.pending(
                        b, List.of(at), new JoinDialer.NotJoinedException(List.of())),
                MemberProblems.pending(
                        b,
                        List.of(at),
                        new JoinDialer.NotJoinedException("", JoinFailure.WRONG_VERSION)));
    }
}
