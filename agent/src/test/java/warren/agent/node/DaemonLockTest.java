// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.host.Stubs;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.control.InitRequest;
import warren.lab.Await;

class DaemonLockTest {
    private final Semaphore kernel = new Semaphore(0);

    @Test
    void initWaitsForAStateCheck(@TempDir Path directory) throws Exception {
        NodeFiles files = new NodeFiles(StateDirectory.open(directory.resolve("state")));
        AgentConfig config = AgentConfig.standard().under(directory);
        try (Daemon daemon =
                new Daemon(stallingHost(), config, directory.resolve("agent.conf"), files)) {
            Thread check = Thread.ofPlatform().start(daemon::start);
            Await.until("the state check stalls", kernel::hasQueuedThreads);
            var init =
                    new FutureTask<>(
                            () -> daemon.init(new InitRequest("n", null, List.of(), false)));
            Thread caller = Thread.ofPlatform().start(init);
            Await.until(
                    "init waits or ends",
                    () -> init.isDone() || caller.getState() == Thread.State.WAITING);
            kernel.release(Integer.MAX_VALUE);
            check.join();
            caller.join();
            assertEquals(
                    "the node cannot start (no kernel; the agent retries automatically); check the agent's log: `journalctl -u warren`",
                    init.exceptionNow().getMessage());
        }
    }

    /// Opening its kernel blocks until the test releases it, and then fails.
    private Host stallingHost() {
        Host real = new LinuxHost(new FakeTunnel());
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (!method.getName().equals("openKernel")) {
                        return method.invoke(real, arguments);
                    }
                    kernel.acquire();
                    throw new IOException("no kernel");
                };
        return Stubs.of(Host.class, handler);
    }
}
