// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.Rejoiner;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialFailures;
import warren.websocket.JoinStream;
import warren.websocket.ProxySettings;

/// Tests from within the agent whether entry points accept connections. So an entry point that is
/// down starts no process on the other nodes, and `status` can name the step that failed.
/// Thread-safe.
final class EntryTester {
    private static final Logger LOG = System.getLogger(EntryTester.class.getName());

    private final Host host;
    private final ProxySettings proxies;
    private final Rejoiner rejoiner;
    private final Path directory;
    private final Set<NodeId> running = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, EntryFailure> failures = new ConcurrentSkipListMap<>();
    private volatile Set<NodeId> missed = Set.of();

    /// The entry points that passed their last test while the WebSocket process failed to connect.
    private final Set<NodeId> processFailed = ConcurrentHashMap.newKeySet();

    /// @param directory the WebSocket process's directory
    EntryTester(Host host, ProxySettings proxies, Rejoiner rejoiner, Path directory) {
        this.directory = directory;
        this.host = host;
        this.proxies = proxies;
        this.rejoiner = rejoiner;
    }

    /// See [warren.agent.membership.peer.WebSockets#test].
    void start(NodeRecord member, List<WebSocketUrl> urls, boolean rejoin, Runnable onPassed) {
        if (running.add(member.id())) {
            host.start("entry-point", () -> run(member, urls, rejoin, onPassed));
        }
    }

    private void run(
            NodeRecord member, List<WebSocketUrl> urls, boolean rejoin, Runnable onPassed) {
        try {
            WebSocketUrl working = firstWorking(member, urls);
            if (working != null) {
                onPassed.run();
                if (rejoin) {
                    rejoiner.joinAt(
                            List.of(new JoinAddress.WebSocket(working, proxies)), member.id());
                }
            }
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "cannot rejoin at name={0} reason={1}",
                    member.name(),
                    e.getMessage());
        } finally {
            running.remove(member.id());
        }
    }

    private @Nullable WebSocketUrl firstWorking(NodeRecord member, List<WebSocketUrl> urls) {
        boolean processFailedBefore = processFailed.remove(member.id());
        Map<WebSocketUrl, IOException> reasons = new LinkedHashMap<>();
        for (WebSocketUrl url : urls) {
            try {
                host.dial(url, proxies).close();
                checkProcess(member, processFailedBefore);
                return url;
            } catch (JoinStream.AgentStoppedException _) { // reported like any stopped agent
                failures.remove(member.id());
                return null;
            } catch (IOException e) {
                reasons.put(url, e);
            }
        }
        boolean viaProxy =
                reasons.values().stream()
                        .anyMatch(it -> it instanceof DialException dial && dial.viaProxy());
        Diagnosis finding = EntryDialing.unreachable(member.name(), reasons);
        failures.put(member.id(), new EntryFailure(member.id(), viaProxy, finding));
        return null;
    }

    /// Reports the process's failure only at the second passed test in a row, because the process
    /// needs a moment to notice that an entry point is back.
    private void checkProcess(NodeRecord member, boolean failedBefore) {
        String reason = DialFailures.read(directory, member.id().low());
        if (reason != null) {
            processFailed.add(member.id());
        }
        if (reason == null || !failedBefore) {
            failures.remove(member.id());
            return;
        }
        Diagnosis finding = processCannotConnect(member.name(), reason);
        failures.put(member.id(), new EntryFailure(member.id(), false, finding));
    }

    /// Reports the failures of these entry points, and forgets all others.
    void report(Set<NodeId> entryPoints) {
        missed = entryPoints;
        processFailed.retainAll(entryPoints);
        failures.keySet().retainAll(entryPoints);
    }

    List<EntryFailure> failures() {
        return failures.values().stream().filter(it -> missed.contains(it.entryPoint())).toList();
    }

    static Diagnosis processCannotConnect(String entryPoint, String reason) {
        return ProblemCode.WEBSOCKET_UNREACHABLE
                .of("only root can connect to the entry point " + entryPoint)
                .because(
                        "the agent can connect, but the WebSocket process, which is not root, cannot")
                .because("the process reports: " + reason)
                .fix("check for firewall rules that match the user")
                .fix("check that all users can read the CA certificates")
                .fix("check that all users can resolve the name through DNS or /etc/hosts");
    }
}
