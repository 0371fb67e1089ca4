// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import warren.control.JoinRequest;
import warren.lab.AgentCalls;

/// Something that happens to a cluster, and the wait until the cluster has coped with it.
abstract class Disturbance {
    final Testbed testbed;

    private Disturbance(Testbed testbed) {
        this.testbed = testbed;
    }

    /// Runs before the measurement starts.
    void prepare() {}

    abstract void run();

    /// Tests the name of a member that the real node is right to declare dead.
    Predicate<String> vanished() {
        return _ -> false;
    }

    /// From the join request until the real node reaches every member.
    static final class Join extends Disturbance {
        Join(Testbed testbed) {
            super(testbed);
        }

        @Override
        void prepare() {
            testbed.node.startAgent();
        }

        @Override
        void run() {
            JoinRequest request =
                    new JoinRequest(testbed.members.token(), "real", List.of(), false, null, null);
            testbed.node.ask(agent -> agent.join(request));
            testbed.awaitAllReached();
        }
    }

    /// From the start of the agent until it reaches every member. The machine was off for so long
    /// that all members have declared it dead.
    static final class Reboot extends Disturbance {
        Reboot(Testbed testbed) {
            super(testbed);
        }

        @Override
        void prepare() {
            testbed.node.machine().reboot();
            testbed.awaitMembers(
                    "all members see the real node dead", view -> view.seeDead() == view.running());
        }

        @Override
        void run() {
            testbed.node.launchAgent();
            testbed.awaitAllReached();
        }
    }

    /// Until the tunnels of all members have the real node's new key, and carry packets.
    static final class KeyRotation extends Disturbance {
        KeyRotation(Testbed testbed) {
            super(testbed);
        }

        @Override
        void run() {
            String old = testbed.node.ask(AgentCalls::rotateKey).publicKey();
            testbed.awaitMembers(
                    "all members have the new key",
                    view -> view.key() != null && !old.equals(view.key()));
            testbed.awaitAllReached();
        }
    }

    /// Until the real node knows that all members hold the secret that it has generated.
    static final class SecretRotation extends Disturbance {
        SecretRotation(Testbed testbed) {
            super(testbed);
        }

        @Override
        void run() {
            testbed.node.ask(AgentCalls::rotate);
            testbed.awaitAgent(
                    "all members hold the new secret",
                    agent -> agent.secret().ready() == testbed.size);
            testbed.awaitAllReached();
        }
    }

    /// Until the real node has declared the 30% of the cluster dead that were switched off at once.
    static final class MassFailure extends Disturbance {
        private Set<String> survivors = Set.of();

        MassFailure(Testbed testbed) {
            super(testbed);
        }

        @Override
        void run() {
            int count = testbed.size * 3 / 10;
            survivors = testbed.members.vanish(count);
            testbed.awaitAgent(
                    "it suspects the vanished members",
                    agent -> agent.secret().alive() <= testbed.size - count);
            testbed.awaitAgent(
                    "it declares the vanished members dead",
                    agent ->
                            agent.peers().stream()
                                    .filter(peer -> vanished().test(peer.name()))
                                    .allMatch(peer -> peer.state().equals("dead")));
        }

        @Override
        Predicate<String> vanished() {
            return name -> !survivors.isEmpty() && !survivors.contains(name);
        }
    }
}
