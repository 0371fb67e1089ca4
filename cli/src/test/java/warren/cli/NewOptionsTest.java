// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.Diagnosis;
import warren.control.DockerNetwork;
import warren.control.Membership;
import warren.control.Outcome;

/// The options for unattended use, and the JSON field `changed`.
final class NewOptionsTest extends FakeAgentFixture {

    @Test
    void jsonSaysWhetherAnythingChanged() {
        var member = new Membership("c", "n", "a", "i", "x");
        agent.answer("/v1/init", 200, member.jsonText());
        agent.answer("/v1/init/if-needed", 200, Outcome.unchanged(member).jsonText());
        agent.answer("/v1/join", 200, Outcome.unchanged(member).jsonText());
        agent.answer("/v1/devices/remove/if-needed", 200, "{\"changed\":false}");
        agent.answer(
                "/v1/docker/enable",
                200,
                Outcome.changed(new DockerNetwork("warren", "s", null, List.of())).jsonText());

        String fields = member.jsonText().replace("}", "");
        assertEquals(fields + ",\"changed\":true}\n", run(Exit.DONE, "init --json"));
        assertEquals(fields + ",\"changed\":false}\n", run(Exit.DONE, "init --if-needed --json"));
        assertTrue(run(Exit.DONE, "join - --json").endsWith("\"changed\":false}\n"));
        assertEquals("{\"changed\":false}\n", run(Exit.DONE, "device rm a --if-needed --json"));
        assertTrue(run(Exit.DONE, "docker enable --json").endsWith("\"changed\":true}\n"));
    }

    @Test
    void dockerEnableShowsAUsableNetworkAndTheContainersThatStayDisconnected() {
        var stranded = Diagnosis.of("container-stranded", "db has lost its network");
        agent.answer(
                "/v1/docker/enable",
                200,
                Outcome.changed(new DockerNetwork("warren", "s", "front", List.of(stranded)))
                        .jsonText());

        assertTrue(run(Exit.DONE, "docker enable").contains("docker run --network front IMAGE"));
        assertTrue(err.toString().contains("db has lost its network"), err::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "join",
                "join --secret-file -",
                "join - --secret-file - --via a",
                "init --secret-file HIgo9xNzJMWLKASShiTqIybxZ0U3wGLi/eJ1PKf8ykw=",
                "secret generate --timeout 1",
                "network list --if-needed",
                "device list --if-needed"
            })
    void rejects(String line) {
        run(Exit.USAGE, line);
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void generatingASecretNeedsNoAgent() {
        String secret = run(Exit.DONE, "secret generate");
        assertEquals(32, Base64.getDecoder().decode(secret.strip()).length);
        assertNotEquals(secret, run(Exit.DONE, "secret generate"));
        assertEquals(List.of(), agent.requests());
    }
}
