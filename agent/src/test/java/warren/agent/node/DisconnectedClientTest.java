// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.host.MemoryInternet;
import warren.agent.machine.host.MemoryInternet.Uplink;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.PathInfo;
import warren.control.PathInfo.Kind;
import warren.control.PathInfo.Role;
import warren.control.Routes;

/// `warren leave` and `warren evict` need the role of a peer even while it has no path.
@ExtendWith(FastCurves.class)
final class DisconnectedClientTest {
    @Test
    void anEntryPointRemembersWhichSilentPeerWasItsClient(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, Long.getLong("warren.seed", 1))) {
            MemoryInternet internet = agents.network().useInternet();
            Agent entry = agents.host("entry", internet, Uplink.PUBLIC);
            entry.configure("websocket = 443");
            entry.daemon().init(new InitRequest("entry", null, List.of(), false));
            String token = entry.daemon().call(Routes.TOKEN).token();
            Agent member = agents.host("member", internet, Uplink.PUBLIC);
            Agent client = agents.host("client", internet, Uplink.SYMMETRIC_NAT);
            for (Agent agent : List.of(member, client)) {
                agent.join(new JoinRequest(token, agent.name(), List.of(), false, null, null));
            }
            internet.connect(client.host(), Uplink.HTTPS_ONLY);
            agents.pass(Duration.ofMinutes(1));
            assertEquals(new PathInfo(Kind.WEBSOCKET, null, Role.CLIENT), path(entry, client));

            client.powerOff();
            for (int seconds = 1; seconds <= 240; seconds++) {
                agents.pass(Duration.ofSeconds(1));
                PathInfo path = path(entry, client);
                assertEquals(Role.CLIENT, path.peerRole(), path + " after " + seconds + " s");
            }
            member.powerOff();
            agents.pass(Duration.ofMinutes(4));
            assertEquals(new PathInfo(Kind.NONE, null, Role.CLIENT), path(entry, client));
            assertEquals(new PathInfo(Kind.NONE, null, null), path(entry, member));
        }
    }

    private static PathInfo path(Agent from, Agent to) throws IOException {
        return from.daemon().call(Routes.PEERS).stream()
                .filter(it -> it.name().equals(to.name()))
                .findFirst()
                .orElseThrow()
                .pathInfo();
    }
}
