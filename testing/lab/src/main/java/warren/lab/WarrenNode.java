// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.AgentClient;
import warren.control.AttachRequest;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.ProtectedAttachRequest;

/// A machine with Warren installed. Tests use it only through its command line and its API.
public final class WarrenNode {
    /// Uses the userspace tunnel even if the kernel has WireGuard, because tests kill and starve
    /// the tunnel's process. A test may write another configuration.
    /// `WARREN_TEST_SETTING` adds a line.
    public static final String CONFIGURATION =
            "tunnel = userspace\n" + System.getenv().getOrDefault("WARREN_TEST_SETTING", "") + "\n";

    private final Machine machine;
    private String launcher;
    private @Nullable Running agent;

    /// @param launcher the path of `warren` on the machine
    public WarrenNode(Machine machine, String launcher) {
        this.machine = machine;
        this.launcher = launcher;
        machine.write("/etc/warren/agent.conf", CONFIGURATION);
        for (String variable : List.of("HTTPS_PROXY", "https_proxy")) {
            if (System.getenv(variable) != null) { // the host's proxy is out of reach
                machine.export(variable, "");
            }
        }
    }

    /// Adds lines to the standard configuration, in place of earlier ones. The agent reads them
    /// when it starts.
    public void configure(String... lines) {
        machine.write("/etc/warren/agent.conf", CONFIGURATION + String.join("\n", lines) + "\n");
    }

    public Machine machine() {
        return machine;
    }

    /// The log of the agent and its tunnel.
    public String log() {
        return agent == null ? "" : agent.output();
    }

    /// Starts the agent and does not wait for it.
    public void launchAgent() {
        agent = machine.start(machine.file("/run/agent.log"), launcher, "agent");
    }

    /// Starts the agent and waits until it answers.
    public void startAgent() {
        launchAgent();
        await("its agent answers", agent -> agent.status() != null);
    }

    public void stopAgent(String signal) {
        Objects.requireNonNull(agent).signal(signal);
    }

    /// Restarts the agent from another installation.
    public void upgrade(String newLauncher) {
        if (agent().isAlive()) {
            stopAgent("TERM");
        }
        launcher = newLauncher;
        startAgent();
    }

    /// Like [#upgrade], but also waits until the agent has replaced the tunnel's process. That
    /// happens seconds later, and deletes the containers' routes for a moment.
    public void upgradeWithTunnel(String newLauncher) {
        upgrade(newLauncher);
        String replaced = "grep -qFf \"$1\" /run/warren/tunnel.build";
        String buildFile = newLauncher.replaceFirst("bin/warren$", "build");
        Await.until(
                "the tunnel runs the agent's build",
                Await.TIMEOUT,
                () -> machine.run("sh", "-c", replaced, "sh", buildFile).exit() == 0,
                this::log);
        ask(AgentCalls::peers); // waits until that pass has restored the routes
    }

    public Running agent() {
        return Objects.requireNonNull(agent);
    }

    /// Stops the tunnel's process, and waits until its interface is gone.
    public void stopTunnel() {
        machine.sh(
                "rm -f /run/wireguard/*.sock; "
                        + "while ip link show wg0 >/dev/null 2>&1; do sleep 0.05; done");
    }

    /// The agent's API, called directly, since each command would start a JVM.
    public AgentCalls control() {
        return new AgentCalls(machine.file(AgentClient.SOCKET.toString()));
    }

    /// An API call that must not fail.
    public interface Question<T> {
        T ask(AgentCalls agent) throws IOException;
    }

    public <T> T ask(Question<T> question) {
        try {
            return question.ask(control());
        } catch (IOException e) {
            throw new LabException(machine.name() + ": " + e.getMessage() + "\n" + log(), e);
        }
    }

    /// A condition on the agent's API responses.
    public interface Condition {
        boolean holds(AgentCalls agent) throws IOException;
    }

    /// Polls the agent until the condition holds. No response counts as "not yet".
    public void await(String what, Condition condition) {
        AgentCalls client = control();
        Await.until(
                machine.name() + ": " + what,
                Await.TIMEOUT,
                () -> {
                    try {
                        return condition.holds(client);
                    } catch (IOException _) {
                        return false; // it is still starting
                    }
                },
                this::evidence);
    }

    private String evidence() {
        return warren("status") + "\n" + warren("peers") + "\n" + log();
    }

    public Command.Result warren(String... arguments) {
        return warrenReading("", arguments);
    }

    /// Fails unless `warren why` finds no problem, which its exit code does not show.
    ///
    /// @param verdict the start of the report's verdict, such as "web reaches db"
    public void assertWhyPasses(String verdict, String... ends) {
        Command.Result result =
                warren(Stream.concat(Stream.of("why"), Stream.of(ends)).toArray(String[]::new))
                        .orFail();
        String report = result.out();
        if (!report.contains(verdict)
                || report.contains("cannot test whether")
                || report.contains("problem:")) {
            throw new AssertionError(result.toString());
        }
    }

    /// Runs `warren …` with this standard input.
    public Command.Result warrenReading(String input, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addFirst(launcher);
        return machine.runWithInput(input, line.toArray(String[]::new));
    }

    /// The output of `warren … --json`.
    public JsonNode json(String... arguments) {
        String[] line = Arrays.copyOf(arguments, arguments.length + 1);
        line[arguments.length] = "--json";
        return JsonMapper.shared().readTree(warren(line).orFail().out());
    }

    /// Starts the agent and makes this node the first of a cluster.
    public void init() {
        startAgent();
        ask(agent -> agent.init(new InitRequest(machine.name(), null, List.of(), false)));
    }

    public void join(WarrenNode seed) {
        startAgent();
        String token = seed.ask(AgentCalls::token).token();
        ask(
                agent ->
                        agent.join(
                                new JoinRequest(
                                        token, machine.name(), List.of(), false, null, null)));
    }

    /// Starts the agent and joins with an invitation of the issuer.
    public void joinByInvitation(WarrenNode issuer) {
        startAgent();
        String invitation = issuer.invitation();
        ask(
                agent ->
                        agent.join(
                                new JoinRequest(
                                        invitation, machine.name(), List.of(), false, null, null)));
    }

    public String invitation() {
        return ask(agent -> agent.invite(new InviteRequest(null, null))).invitation();
    }

    /// Like [#init], for a configured entry point. Waits until it listens on the port.
    public void initEntryPoint(int port) {
        init();
        awaitListener(port);
    }

    public void awaitListener(int port) {
        await("TCP " + port + " is open", _ -> !machine.sh("ss -Hltn sport = " + port).isBlank());
    }

    /// Attaches a container: a network namespace `/run/netns/NAME` of this machine.
    ///
    /// @param address null lets the agent choose one
    public void container(String name, @Nullable String address) {
        container(name, address, null);
    }

    /// @param rule its access rule; null for none
    public void container(String name, @Nullable String address, @Nullable String rule) {
        machine.sh("ip netns add " + name + " && ip -n " + name + " link set lo up");
        var request = new AttachRequest(name, "/run/netns/" + name, address, null);
        ask(
                agent ->
                        rule == null
                                ? agent.attach(request)
                                : agent.attachProtected(new ProtectedAttachRequest(request, rule)));
    }

    public Command.Result inContainer(String name, String... command) {
        List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", name));
        line.addAll(List.of(command));
        return machine.run(line.toArray(String[]::new));
    }

    /// Whether an address answers a ping from a container within a second.
    public boolean reaches(String container, String address) {
        return inContainer(container, "ping", "-c1", "-W1", address).exit() == 0;
    }

    /// Sends one ping from a container. The reply may be slow, but it must arrive.
    public void assertReaches(String container, String address) {
        inContainer(container, "ping", "-c1", "-W60", address).orFail();
    }

    /// Pings from a container until a reply arrives.
    public void awaitPing(String container, String address) {
        Await.until(
                container + " on " + machine.name() + " reaches " + address,
                Await.TIMEOUT,
                () -> reaches(container, address),
                this::evidence);
    }

    /// Waits until this node sees `count` peers alive.
    public void awaitAlivePeers(int count) {
        await(
                "it sees " + count + " peers alive",
                agent ->
                        agent.peers().stream().filter(peer -> peer.state().equals("alive")).count()
                                == count);
    }

    /// Waits until `warren status` reports no problem.
    public void awaitHealthy() {
        await("it reports no problem", agent -> agent.status().problems().isEmpty());
    }

    /// Waits until `warren status` reports a problem that contains these words.
    public void awaitProblem(String words) {
        await(
                "it says: " + words,
                agent ->
                        agent.status().problems().stream()
                                .anyMatch(problem -> problem.contains(words)));
    }
}
