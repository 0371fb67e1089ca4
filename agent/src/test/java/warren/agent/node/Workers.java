// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import warren.agent.node.Agents.Agent;
import warren.control.Diagnosis;
import warren.control.JoinRequest;
import warren.control.Membership;
import warren.control.NewInvitation;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WorkerInviteRequest;
import warren.control.WorkerRights;

/// Adds workers to clusters in memory.
final class Workers {
    private Workers() {}

    /// The default network, and these names.
    static WorkerRights rights(String... names) {
        return new WorkerRights(List.of(), List.of(names), false, null);
    }

    static NewInvitation invite(Agent admin, WorkerRights rights) throws IOException {
        return admin.daemon()
                .call(
                        Routes.CREATE_WORKER_INVITATION,
                        new WorkerInviteRequest(rights, null, null, null));
    }

    @CanIgnoreReturnValue
    static Membership join(Agent agent, String invitation) throws IOException {
        return agent.join(new JoinRequest(invitation, agent.name(), List.of(), false, null, null));
    }

    static Agent add(Agents agents, String name, Agent admin, WorkerRights rights)
            throws IOException {
        Agent agent = agents.new Agent(name);
        join(agent, invite(admin, rights).invitation());
        return agent;
    }

    static void assertRefused(String words, Executable request) {
        String line = Diagnosis.of(assertThrows(RefusedException.class, request)).line();
        assertTrue(line.contains(words), line);
    }
}
