// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import warren.bench.fleet.members.FleetLayout;
import warren.lab.Await;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.icmp.EchoSocket;
import warren.linux.namespace.NetworkNamespace;

/// Pings a container of each simulated member from the real node, until all have answered. A reply
/// proves a WireGuard session, and that both ends know the other's addresses.
final class PingSweep {
    /// The pause between two pings. Each may start a handshake, and above 200 a second the tunnel
    /// counts as under load and demands cookies, which costs five seconds.
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /// How many pings may be unanswered. On a busy machine, the one thread of the simulated members
    /// would otherwise answer each handshake only after WireGuard has given it up.
    private static final int WINDOW = 32;

    /// When a ping counts as lost.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EchoSocket socket;
    private final Poll poll;
    private final BitSet silent = new BitSet();

    /// When the unanswered pings were sent, by member.
    private final Map<Integer, Long> pending = new HashMap<>();

    private PingSweep(EchoSocket socket, Arena arena) {
        this.socket = socket;
        this.poll = new Poll(arena, 1);
        int _ = poll.add(socket.fd(), Poll.READ);
    }

    static void run(Machine machine, int members) {
        try (NetworkNamespace namespace = NetworkNamespace.open(machine.network());
                EchoSocket socket = namespace.run(() -> EchoSocket.open(true));
                Arena arena = Arena.ofConfined()) {
            new PingSweep(socket, arena).sweep(members);
        } catch (IOException e) {
            throw new LabException("pinging the members: " + e.getMessage(), e);
        }
    }

    private void sweep(int members) throws ErrnoException {
        silent.set(0, members);
        long startNanos = System.nanoTime();
        int member = -1;
        while (!silent.isEmpty()) {
            long nowNanos = System.nanoTime();
            if (nowNanos - startNanos > Await.TIMEOUT.toNanos()) {
                throw new LabException(silent.cardinality() + " members do not answer pings");
            }
            pending.values().removeIf(sentNanos -> nowNanos - sentNanos > TIMEOUT_NANOS);
            if (pending.size() < WINDOW) {
                member = silent.nextSetBit(member + 1);
                if (member >= 0 && !pending.containsKey(member) && send(member)) {
                    pending.put(member, nowNanos);
                }
            }
            receiveUntil(nowNanos + GAP_NANOS);
        }
    }

    /// Returns false if the node has no route to the member yet.
    private boolean send(int member) {
        try {
            socket.send(FleetLayout.container(member, 0), 0, member);
            return true;
        } catch (ErrnoException _) {
            return false;
        }
    }

    private void answered(long member) {
        silent.clear((int) member);
        pending.remove((int) member);
    }

    private void receiveUntil(long deadlineNanos) throws ErrnoException {
        long leftNanos = deadlineNanos - System.nanoTime();
        while (leftNanos > 0 && !silent.isEmpty()) {
            if (poll.await((int) Math.max(1, leftNanos / 1_000_000)) > 0) {
                socket.receive(this::answered);
            }
            leftNanos = deadlineNanos - System.nanoTime();
        }
    }
}
