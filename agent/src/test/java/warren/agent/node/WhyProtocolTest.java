// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.FastCurves;
import warren.control.Attempt;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;

/// `warren why` for the right port number with the wrong protocol.
@ExtendWith(FastCurves.class)
class WhyProtocolTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @AutoClose private Agents agents;

    @ParameterizedTest
    @CsvSource({
        "web, db:53, db:53/udp",
        "web, db:80/udp, db:80",
        "a, db:53, db:53/udp",
        "web, b:514, b:514/udp"
    })
    void suggestsACommandThatSucceeds(String from, String asked, String meant) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        b.configure("serve = 514");
        agents.pass(Duration.ofSeconds(10));
        MemoryContainer.start(a, "web", null, null);
        MemoryContainer db = MemoryContainer.start(b, "db", null, null);
        b.host().namespaces().listen(db.address(), true, "0.0.0.0", 80);
        b.host().namespaces().listen(db.address(), false, "0.0.0.0", 53);
        b.host().namespaces().listen(null, false, "0.0.0.0", 514);
        agents.pass(Duration.ofSeconds(20));

        WhyResult wrong = a.daemon().call(Routes.WHY, new WhyRequest(from, asked));
        WhyResult right = a.daemon().call(Routes.WHY, new WhyRequest(from, meant));

        assertEquals(
                "warren why " + from + " " + meant,
                wrong.causeList().getFirst().remedies().getFirst().command());
        assertEquals(Attempt.Outcome.CONNECTED, right.attempts().getFirst().outcome());
    }
}
