// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import warren.agent.membership.join.FailedDial;
import warren.agent.membership.join.FailedDial.Cause;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The problems of a host that has failed to join .
public final class JoinSamples {
    private JoinSamples() {}

    public static List<Diagnosis> all() {
        Stream<Diagnosis> joins =
                Stream.of(
                                dial("203.0.113.7", Cause.REFUSED, "Connection refused"),
                                dial("172.31.5.2", Cause.NO_ANSWER, "Connect timed out"),
                                dial("203.0.113.7", Cause.NO_ROUTE, "Network is unreachable"),
                                dial("2001:db8::7", Cause.NO_ROUTE, "Network is unreachable"),
                                dial(
                                        "203.0.113.7",
                                        Cause.OTHER_NODE,
                                        "that node did not issue the invitation"),
                                dial("203.0.113.7", Cause.CLOSED, "Connection reset"),
                                FailedDial.unresolved(
                                        new JoinAddress.Tcp(new HostPort("host-a.example", 51820))))
                        .map(it -> JoinCause.lastJoin(explain(it)));
        return Stream.concat(joins, Stream.of(JoinCause.running(true, 51821))).toList();
    }

    static FailedDial dial(String host, Cause cause, String message) {
        IpAddress address = IpAddress.parse(host);
        var seed = new JoinAddress.Tcp(HostPort.of(address, 51820));
        return new FailedDial(seed, seed.toString(), address, cause, new IOException(message));
    }

    /// The refusal of an invitation on a host that has only IPv4.
    static Diagnosis explain(FailedDial... dials) {
        return JoinCause.explain(
                        new JoinDialer.NotJoinedException(List.of(dials)),
                        Credential.INVITATION,
                        List.of(IpAddress.parse("192.168.0.9")))
                .problem();
    }
}
