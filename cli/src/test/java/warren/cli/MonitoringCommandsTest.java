// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import warren.control.ClusterContainer;
import warren.control.ContainerRule;
import warren.control.Diagnosis;
import warren.control.Message;
import warren.control.Status;

final class MonitoringCommandsTest extends FakeAgentFixture {

    @Test
    void onlyCheckTurnsAProblemIntoAnExitCode() throws Exception {
        for (List<String> problems : List.of(List.<String>of(), List.of("the disk is full"))) {
            agent.answer(
                    "/v1/status",
                    200,
                    new Status(
                                    Status.State.JOINED,
                                    "c",
                                    "n",
                                    null,
                                    List.of(),
                                    null,
                                    null,
                                    List.of(),
                                    List.of(),
                                    null,
                                    problems.stream().map(it -> Diagnosis.of("code", it)).toList())
                            .jsonText());
            assertEquals(
                    run(Exit.DONE, "status --json"), run(problems.size(), "status --check --json"));
        }
        agent.answer(
                "/v1/status",
                200,
                Status.withoutNode(Status.State.UNINITIALISED, List.of()).jsonText());
        run(Exit.FAILED, "status --check");
        run(Exit.USAGE, "status --check --watch");
    }

    @Test
    void containersAreATable() throws Exception {
        agent.answer("/v1/rules", 200, "[]");
        agent.answer("/v1/shared", 200, "[]");
        agent.answer(
                "/v1/containers",
                200,
                Message.jsonText(List.of(container("10.100.192.2", "running"))));
        assertEquals(
                "CONTAINER  NODE  NETWORK  ADDRESS       STATE\ndb         b     shop     10.100.192.2  running\n",
                run(Exit.DONE, "containers"));

        agent.answer(
                "/v1/rules",
                200,
                Message.jsonText(
                        List.of(new ContainerRule("ab", "10.100.192.2", "web:80", List.of()))));
        assertTrue(run(Exit.DONE, "containers").endsWith("running  web:80\n"));
        assertTrue(run(Exit.DONE, "containers --json").contains("\"allow\":\"web:80\""));
    }

    @Test
    void aContainerOfADeadNodeIsNotShownAsOpen() {
        agent.answer(
                "/v1/rules",
                200,
                Message.jsonText(
                        List.of(new ContainerRule("ab", "10.100.192.2", "web", List.of()))));
        agent.answer("/v1/shared", 200, "[]");
        agent.answer(
                "/v1/containers",
                200,
                Message.jsonText(
                        List.of(
                                container("10.100.192.2", "running"),
                                container("10.100.192.3", "running"),
                                container("10.100.192.4", "unknown"))));

        assertEquals(
                List.of("ALLOW", "web", "*", "?"),
                run(Exit.DONE, "containers").lines().map(it -> it.replaceAll(".* ", "")).toList());
    }

    private static ClusterContainer container(String address, String state) {
        return new ClusterContainer(
                "db",
                "b",
                "ab",
                "shop",
                address,
                state,
                "ready",
                false,
                List.of(),
                List.of(),
                List.of(),
                ClusterContainer.Kind.CONTAINER);
    }

    @Test
    void watchSurvivesErrorsAndStopsOnClosedOutput() {
        Console console = FakeAgent.console(socket, out, err);
        AtomicInteger frames = new AtomicInteger();
        Watch.run(
                console,
                true,
                frame -> {
                    frame.println(frames.incrementAndGet());
                    if (frames.get() == 2) {
                        throw new IOException("the agent is not running");
                    }
                    if (frames.get() == 4) {
                        console.out().close();
                    }
                },
                Duration.ZERO);
        assertEquals("1\n3\n", out.toString(UTF_8));
        assertEquals("warren: the agent is not running\n", err.toString(UTF_8));
    }
}
