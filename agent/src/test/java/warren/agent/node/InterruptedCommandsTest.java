// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.api.CniResponse;
import warren.agent.base.store.NodeFiles;
import warren.agent.engine.docker.MemoryDocker;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.InterceptedFiles;
import warren.cluster.node.FastCurves;
import warren.control.DetachRequest;
import warren.control.Routes;

/// Interrupts a command for the container `db` at each of its operations on the host and on files.
/// At no moment may `db` admit a client that it admits neither before nor after the command.
/// Nothing may be left over, and repeating the command must work.
@ExtendWith(FastCurves.class)
class InterruptedCommandsTest {
    private static final String NETNS = "/run/netns/db";
    private static final Set<String> NOBODY = Set.of();

    enum Engine {
        ATTACH,
        CNI,
        DOCKER_OPTION,
        DOCKER_LABEL
    }

    /// Each set lists the clients of `db`, and is empty if `db` does not exist.
    @SuppressWarnings("ImmutableEnumChecker") // the sets are immutable
    enum Command {
        ATTACH_OPEN(NOBODY, RuleTestNode.ALL),
        ATTACH(NOBODY, Set.of("web")),
        DETACH(Set.of("web"), NOBODY),
        CHANGE_RULE(Set.of("web"), Set.of("backup")),
        /// Only Docker's containers are reconnected without their rule.
        RECONNECT(Set.of("web"), Set.of("web"));

        final Set<String> before;
        final Set<String> after;

        Command(Set<String> before, Set<String> after) {
            this.before = before;
            this.after = after;
        }
    }

    enum Fault {
        /// One operation fails.
        ERROR,
        /// All operations fail until the command ends, as on a full disk.
        OUTAGE,
        /// No further operation takes effect, and a new agent starts.
        CRASH
    }

    @AutoClose private RuleTestNode node;
    private Engine engine;
    private Command command;
    private Fault fault;

    /// How many more operations succeed before the fault; negative if no fault is planned.
    private int remaining = -1;

    /// The first operation that has failed; null if none has.
    private @Nullable String failed;

    private boolean failing;

    /// All clients that `db` has admitted at some moment.
    private final Set<String> seen = new TreeSet<>();

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        node = new RuleTestNode(new InterceptedFiles(this::intercept).wrap(directory));
        Logger.getLogger("warren")
                .setLevel(Level.OFF); // thousands of faults, until the next Agents
        node.agent.host().containers().add(NETNS, "db".hashCode());
        // The agent forgets no rule on the word of a Docker without any container.
        node.docker.create("other", Map.of(), Map.of());
        node.agent.host().intercept(this::intercept);
        node.restart();
    }

    private void intercept(String operation) throws IOException {
        if (node != null && !operation.contains("/")) { // only the host's state admits clients
            seen.addAll(node.admitted());
        }
        if (remaining >= 0 && remaining-- == 0) {
            failed = operation;
            failing = fault != Fault.ERROR;
            throw new IOException("injected fault");
        }
        if (failing) {
            throw new IOException("injected fault");
        }
    }

    static Stream<Arguments> quickCases() {
        return cases(true);
    }

    static Stream<Arguments> longCases() {
        return cases(false);
    }

    private static Stream<Arguments> cases(boolean quick) {
        List<Arguments> all = new ArrayList<>();
        for (Engine engine : Engine.values()) {
            for (Command command : Command.values()) {
                for (Fault fault : Fault.values()) {
                    boolean isQuick =
                            command == Command.DETACH
                                    || (command == Command.ATTACH && fault == Fault.CRASH);
                    if (exists(engine, command) && isQuick == quick) {
                        all.add(Arguments.of(engine, command, fault));
                    }
                }
            }
        }
        return all.stream();
    }

    private static boolean exists(Engine engine, Command command) {
        return switch (engine) {
            case ATTACH, CNI -> command != Command.RECONNECT;
            case DOCKER_OPTION -> true;
            case DOCKER_LABEL -> command != Command.ATTACH_OPEN;
        };
    }

    @ParameterizedTest
    @MethodSource("quickCases")
    void detachingAndCrashesWhileAttaching(Engine engine, Command command, Fault fault)
            throws IOException {
        interruptEverywhere(engine, command, fault);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("longCases")
    void allOtherCommandsAndFaults(Engine engine, Command command, Fault fault) throws IOException {
        interruptEverywhere(engine, command, fault);
    }

    private void interruptEverywhere(Engine engine, Command command, Fault fault)
            throws IOException {
        this.engine = engine;
        this.command = command;
        this.fault = fault;
        int operations = 0;
        while (interruptAt(operations, false) && interruptAt(operations, true)) {
            operations++;
        }
        assertTrue(operations >= 10, "only " + operations + " operations were intercepted");
    }

    /// @param waits whether the agent has time to clean up before the command is repeated
    /// @return false if the command has no operation with that index
    private boolean interruptAt(int index, boolean waits) throws IOException {
        if (!command.before.isEmpty()) {
            attach(command.before);
        }
        seen.clear();
        try {
            runInterrupted(index);
            if (waits) {
                assertNothingLeftOver();
            }
            if (engine == Engine.CNI && command.before.isEmpty()) {
                detach(); // a runtime never repeats an ADD without a DEL
            }
            run();
            if (isDocker()) {
                awaitCleanup();
            }
            assertEquals(command.after, node.admitted(), "after the repetition");
            node.restart();
            node.pass(Duration.ZERO);
            assertNothingLeftOver();
            assertEquals(command.after, node.admitted(), "after a restart");
            assertEquals(command.after.isEmpty() ? 0 : 1, node.serverLinks().size());
            seen.removeIf(it -> command.before.contains(it) || command.after.contains(it));
            assertEquals(NOBODY, seen, "admitted meanwhile");
        } catch (AssertionError | IOException e) {
            throw new AssertionError(
                    "operation %d (%s), waits=%b".formatted(index, failed, waits), e);
        }
        detach();
        return failed != null;
    }

    private void runInterrupted(int index) throws IOException {
        failed = null;
        remaining = index;
        try {
            run();
        } catch (IOException e) {
            if (failed == null) {
                throw e;
            }
        }
        remaining = -1;
        if (fault == Fault.CRASH) {
            try {
                node.agent.daemon().close();
            } catch (IOException _) {
                // It could not save its state, as if it had been killed.
            }
        }
        failing = false;
        if (fault == Fault.CRASH) {
            node.restart();
        }
    }

    /// Like a user, it skips the steps that are already done.
    private void run() throws IOException {
        boolean reconnects = isDocker() && !command.before.isEmpty() && !command.after.isEmpty();
        if (reconnects) {
            if (node.docker.isConnected("db")) {
                node.docker.disconnect("db");
            }
            node.docker.connect(
                    "db", command == Command.RECONNECT ? Map.of() : keys(command.after));
            node.docker.pass(Duration.ZERO);
            return;
        }
        if (!command.before.isEmpty()) {
            detach();
        }
        if (!command.after.isEmpty()) {
            attach(command.after);
        }
    }

    private boolean isDocker() {
        return engine == Engine.DOCKER_OPTION || engine == Engine.DOCKER_LABEL;
    }

    private static Map<String, String> keys(Set<String> clients) {
        return clients.equals(RuleTestNode.ALL)
                ? Map.of()
                : Map.of(AccessRule.OPTION, String.join(",", clients));
    }

    private void attach(Set<String> clients) throws IOException {
        Map<String, String> keys = keys(clients);
        if (node.serverLinks().isEmpty()) { // the agent may have deleted a link through the kernel
            node.agent.host().containers().allowAnotherLink();
        }
        switch (engine) {
            case ATTACH ->
                    MemoryContainer.start(node.agent, "db", null, keys.get(AccessRule.OPTION));
            case CNI -> cni("ADD", keys);
            case DOCKER_OPTION, DOCKER_LABEL -> {
                MemoryDocker docker = node.docker;
                if (!docker.exists("db")) {
                    boolean label = engine == Engine.DOCKER_LABEL;
                    docker.create("db", label ? keys : Map.of(), label ? Map.of() : keys);
                }
                docker.start("db");
                docker.pass(Duration.ZERO);
            }
        }
    }

    private void detach() throws IOException {
        switch (engine) {
            case ATTACH -> node.agent.daemon().call(Routes.DETACH, new DetachRequest("db"));
            case CNI -> cni("DEL", Map.of());
            case DOCKER_OPTION, DOCKER_LABEL -> {
                if (node.docker.exists("db")) {
                    node.docker.remove("db");
                }
                node.docker.pass(Duration.ZERO);
            }
        }
    }

    private void cni(String verb, Map<String, String> keys) throws IOException {
        var configuration =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("cniVersion", "1.1.0")
                        .put("name", "warren")
                        .put("type", "warren");
        keys.forEach(configuration::put);
        String request =
                String.join(
                        "\0",
                        "CNI_COMMAND=" + verb,
                        "CNI_CONTAINERID=db",
                        "CNI_NETNS=" + NETNS,
                        "CNI_IFNAME=eth0",
                        "",
                        configuration.toString());
        CniResponse response = node.agent.daemon().cni(request.getBytes(StandardCharsets.UTF_8));
        if (!response.isDone()) {
            throw new IOException(response.json());
        }
    }

    private void awaitCleanup() throws IOException {
        node.agents.pass(Duration.ofSeconds(1));
        if (isDocker()) { // Docker never repeats a lost call
            node.docker.pass(Duration.ofMinutes(5));
            node.docker.pass(Duration.ofHours(2));
            node.agents.pass(Duration.ofSeconds(1));
        } else if (node.attachments().reserved().size() > node.attachments().all().size()) {
            node.agents.pass(Duration.ofSeconds(95)); // until the reservation expires
        }
    }

    /// Waits for the agent's cleanup. Each link, address and rule must then belong to a container.
    private void assertNothingLeftOver() throws IOException {
        awaitCleanup();
        List<Container> servers =
                node.attachments().all().stream()
                        .filter(it -> !RuleTestNode.ALL.contains(it.name()))
                        .toList();
        Set<String> names = new TreeSet<>(servers.stream().map(Container::name).toList());
        assertEquals(
                servers.stream().map(Container::hostInterface).toList(),
                node.serverLinks().stream().map(it -> it.name()).toList());
        assertEquals(names, serversIn(node.attachments().reserved().keySet()), "addresses");
        assertEquals(
                names,
                serversIn(
                        JsonMapper.shared()
                                .readTree(node.read(NodeFiles.CONTAINERS))
                                .findValuesAsString("name")),
                "saved containers");
        assertEquals(
                servers.stream().filter(it -> it.rule() != null).map(Container::name).toList(),
                List.copyOf(
                        JsonMapper.shared().readTree(node.read(NodeFiles.RULES)).propertyNames()),
                "saved rules");
        assertEquals(
                RuleTestNode.ALL.size() + servers.size(),
                node.agent.host().filter().rules().containers().size());
        assertTrue(
                servers.size() <= 1 && servers.stream().noneMatch(Container::rulePending),
                servers::toString);
        assertTrue(
                node.docker.exists("db") || !node.read(NodeFiles.DOCKER_RULES).contains("db"),
                "kept rules");
    }

    private static Set<String> serversIn(Collection<String> names) {
        Set<String> servers = new TreeSet<>(names);
        servers.removeAll(RuleTestNode.ALL);
        return servers;
    }
}
