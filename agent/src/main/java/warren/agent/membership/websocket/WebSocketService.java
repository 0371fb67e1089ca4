// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.machine.process.ServiceSupervisor;
import warren.agent.machine.process.ServiceSupervisor.State;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MembersView;
import warren.agent.membership.peer.WebSockets;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.Routes;
import warren.control.WebSocketStatus;
import warren.net.Endpoint;
import warren.net.WebSocketUrl;
import warren.net.port.Loopback;
import warren.paths.WebSocketNeeds;
import warren.tunnel.relay.RelayOptions;
import warren.websocket.ProbePorts;
import warren.websocket.ProcessSettings;
import warren.websocket.ProxySettings;

/// Runs the WebSocket process while this node is an entry point or needs one. After [#start] it is
/// confined to the `paths` loop, except for [#joinedAt] and [#entryFailures].
public final class WebSocketService implements WebSockets, Feature {
    private static final Logger LOG = System.getLogger(WebSocketService.class.getName());

    private final Host host;
    private final AgentConfig config;
    private final GossipLoop gossip;
    private final ProxySettings proxies;
    private final OwnEntryPoint own;
    private final EntryUrls urls;
    private final EntryTester tester;
    private final ServiceSupervisor supervisor =
            new ServiceSupervisor(this::ensure, this::describe, Duration.ofSeconds(10));
    private final Supplier<ProbePorts> ports;

    /// What the file holds; null if there is none.
    private @Nullable ProcessSettings saved;

    private Set<NodeId> connected = Set.of();

    public WebSocketService(NodeCore core, Supplier<ProbePorts> ports) throws IOException {
        this.host = core.host();
        this.config = core.config();
        this.gossip = core.gossip();
        this.ports = ports;
        this.proxies = EntryDialing.proxies(config);
        this.own = new OwnEntryPoint(config, core.files().directory(), gossip);
        this.urls = new EntryUrls(core.files().directory());
        this.tester = new EntryTester(host, proxies, core.rejoiner(), directory(config));
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(
                Routes.WEBSOCKET,
                _ -> new WebSocketStatus(Objects.toString(gossip.view().own().entryPoint(), null)));
        registry.addFinding(Check.PATHS, own::problem);
        registry.addFinding(Check.PATHS, supervisor::problem);
        registry.addFindings(
                Check.PATHS, () -> entryFailures().stream().map(EntryFailure::finding).toList());
    }

    private static Path directory(AgentConfig config) {
        return config.runDirectory().resolve("websocket");
    }

    /// Stops the process, which otherwise outlives the agent.
    public static void stop(AgentConfig config) throws IOException {
        Files.deleteIfExists(directory(config).resolve(ProcessSettings.FILE));
    }

    /// Takes over the previous agent's process, and publishes this node's URL.
    public void start() throws IOException {
        if (Files.exists(directory(config).resolve(ProcessSettings.FILE))) {
            try {
                saved = ProcessSettings.load(directory(config));
            } catch (IOException e) {
                LOG.log(Level.WARNING, "stopping the websocket process reason={0}", e.getMessage());
                stop(config);
            }
        }
        own.start(saved == null ? null : saved.server(), host.nanoTime());
    }

    /// Notes the URL at which a member answered a join exchange.
    public void joinedAt(NodeRecord member, WebSocketUrl url) {
        urls.joinedAt(member, url);
    }

    @Override
    public void test(NodeId entryPoint, boolean rejoin, Runnable onPassed) {
        records(Set.of(entryPoint)).forEach(it -> tester.start(it, urls.of(it), rejoin, onPassed));
    }

    private List<NodeRecord> records(Set<NodeId> entryPoints) {
        return entryPoints.isEmpty()
                ? List.of()
                : gossip.view().members().stream()
                        .map(Member::record)
                        .filter(it -> it.entryPoint() != null && entryPoints.contains(it.id()))
                        .toList();
    }

    @Override
    public long update(WebSocketNeeds needs, long nowNanos) {
        tester.report(needs.missed());
        if (!needs.connected().equals(connected)) {
            connected = needs.connected();
            supervisor.requestCheck();
        }
        return supervisor.check(nowNanos);
    }

    /// Writes the process's settings, and starts it if this node needs it.
    private State ensure() throws IOException {
        ProcessSettings.Server server = own.server(host.nanoTime());
        Map<Long, List<WebSocketUrl>> entries = new HashMap<>();
        records(connected).forEach(it -> entries.put(it.id().low(), urls.of(it)));
        if (server == null && entries.isEmpty()) {
            if (saved != null) {
                stop(config);
                saved = null;
            }
            return config.get(Settings.WEBSOCKET).isEmpty() ? State.UNNEEDED : State.WAITING;
        }
        UUID secret =
                saved != null
                        ? saved.secret()
                        : new UUID(host.random().nextLong(), host.random().nextLong());
        ProbePorts probes = ports.get();
        ProcessSettings next =
                new ProcessSettings(
                        config.tunnelPort(),
                        RelayOptions.PORT,
                        probes,
                        server,
                        entries,
                        proxies,
                        secret);
        if (!next.equals(saved) || !Files.exists(directory(config).resolve(ProcessSettings.FILE))) {
            next.save(directory(config));
            saved = next;
        }
        return host.webSocket(directory(config)) ? State.RUNNING : State.STARTING;
    }

    private Diagnosis describe(IOException e) {
        Endpoint listener = config.get(Settings.WEBSOCKET).orElse(null);
        String reason =
                listener != null && PortHolder.TCP.isHeld(listener.port())
                        ? PortHolder.TCP.explain(e, listener.port())
                        : PortHolder.UDP.explain(e, Loopback.PORT);
        return failed(reason, listener != null);
    }

    static Diagnosis failed(String reason, boolean entryPoint) {
        Diagnosis found =
                ProblemCode.WEBSOCKET_FAILED
                        .of("this node cannot carry traffic over WebSocket")
                        .because(reason)
                        .because("the agent retries automatically");
        return entryPoint
                ? found.fix("if another program uses the port, stop that program")
                        .fix("change `websocket` in " + AgentConfig.FILE + " and restart the agent")
                : found.fix(ProblemCode.CHECK_LOG);
    }

    public List<EntryFailure> entryFailures() {
        MembersView view = gossip.view();
        return tester.failures().stream().filter(it -> isExpected(it.entryPoint(), view)).toList();
    }

    /// Whether an entry point should be running. An ephemeral or forgotten one may be gone, which
    /// is worth reporting only if this node reaches no other member.
    private static boolean isExpected(NodeId entryPoint, MembersView view) {
        return view.isAlone()
                || view.listed().stream()
                        .anyMatch(it -> it.id().equals(entryPoint) && !it.isAbsentEphemeral());
    }
}
