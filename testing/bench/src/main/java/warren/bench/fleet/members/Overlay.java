// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.lab.Await;
import warren.lab.Command;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;
import warren.net.IpAddress;

/// The TUN device that all members' tunnels share. Their overlay addresses are local addresses of
/// this network namespace, so its kernel answers pings and runs TCP for them. The source address of
/// an outgoing packet selects the member whose tunnel sends it.
final class Overlay {
    static final int MTU = 1420;

    private static final String LINK = "members";

    private final EventLoop loop;
    private final Tun tun = Tun.open(LINK);
    private final Map<IpAddress, MemberTunnel> bySource = new HashMap<>();

    Overlay(EventLoop loop) throws IOException {
        this.loop = loop;
    }

    void start(ClusterId cluster, List<SimulatedMember> members) {
        StringBuilder batch = new StringBuilder();
        batch.append("link set %s mtu %d txqueuelen 10000 up\n".formatted(LINK, MTU));
        batch.append("route add local %s dev lo\n".formatted(FleetLayout.UNDERLAY));
        batch.append("route add %s dev %s\n".formatted(FleetLayout.NETWORK, LINK));
        batch.append("route add %s dev %s\n".formatted(NodeAddress.nodes(cluster), LINK));
        for (SimulatedMember member : members) {
            batch.append("address add %s/128 dev lo nodad\n".formatted(member.address()));
            batch.append("route add local %s dev lo\n".formatted(FleetLayout.block(member.index)));
            bySource.put(member.address(), member.tunnel);
            bySource.put(FleetLayout.host(member.index), member.tunnel);
            FleetLayout.names(member.index)
                    .forEach(name -> bySource.put(name.address(), member.tunnel));
        }
        Command.run(List.of("ip", "-batch", "-"), batch.toString(), Await.TIMEOUT).orFail();
        Thread.ofPlatform().name("overlay").start(this::read);
    }

    /// Hands a decrypted packet to the kernel.
    void deliver(MemorySegment memory, int offset, int length) {
        try {
            boolean _ = tun.write(memory, offset, length);
        } catch (ErrnoException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(MTU);
            Poll poll = new Poll(arena, 1);
            int _ = poll.add(tun.fd(), Poll.READ);
            while (true) {
                int length = tun.read(buffer, 0, MTU);
                if (length == 0) {
                    int _ = poll.await(-1);
                    continue;
                }
                byte[] packet = buffer.asSlice(0, length).toArray(JAVA_BYTE);
                MemberTunnel tunnel = bySource.get(source(packet));
                if (tunnel != null) {
                    loop.post(() -> tunnel.send(packet));
                }
            }
        } catch (ErrnoException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static IpAddress source(byte[] packet) {
        boolean ipv4 = (packet[0] & 0xf0) == 0x40;
        return IpAddress.of(
                ipv4 ? Arrays.copyOfRange(packet, 12, 16) : Arrays.copyOfRange(packet, 8, 24));
    }
}
