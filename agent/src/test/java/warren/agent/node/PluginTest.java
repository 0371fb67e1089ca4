// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.Attachments;

/// A single node in memory, whose agent has had time to settle, for tests of container engine
/// plugins.
public abstract class PluginTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    Agents agents;
    Agents.Agent agent;

    @BeforeEach
    void startAgent() throws IOException {
        agents = new Agents(directory, 7);
        agent = agents.init("a");
        agents.pass(Duration.ofSeconds(10));
    }

    /// The node's containers, as engines reach them.
    protected final Attachments attachments() throws IOException {
        return agent.daemon().running().components().dataPlane.attachments;
    }

    protected final StateDirectory state() {
        return StateDirectory.open(agent.file(""));
    }

    protected final RuntimeBackup backup() {
        return RuntimeBackup.in(agent.runDirectory());
    }

    protected final Names names() throws IOException {
        return agent.daemon().running().components().dataPlane.names;
    }

    @AfterEach
    void stopAgent() throws IOException {
        agents.close();
    }

    /// Reboots the machine, on which the tunnel then fails to start until [#repairTunnel].
    protected final void rebootWithoutTunnel() throws IOException {
        agent.powerOff();
        agent.host().containers().reset();
        agent.host().tunnel().setBroken(true);
        agent.restart();
    }

    protected final void repairTunnel() {
        agent.host().tunnel().setBroken(false);
        agents.pass(Duration.ofSeconds(2));
    }
}
