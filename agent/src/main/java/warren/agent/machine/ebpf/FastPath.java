// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import static warren.agent.machine.ebpf.Marker.ONLY_KEY;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.bpf.BpfMap;
import warren.linux.bpf.BpfProgram;
import warren.linux.bpf.LoadedObject;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.Rtnetlink;
import warren.net.IpPrefix;

/// The fast path's programs and maps in the kernel. Each agent loads its own, and replaces those of
/// its predecessor link by link. Confined to the reconcile loop, except for [#vxlanBytes].
///
/// The programs forward only while the [Marker] link [NodeNetwork#FAST_PATH_LINK] exists.
public final class FastPath implements AutoCloseable {
    /// The program for a kind of link.
    public enum Hook {
        CONTAINER,
        TUNNEL,
        LAN
    }

    private static final Marker MARKER = new Marker(NodeNetwork.FAST_PATH_LINK, "wxfast");

    private final Programs programs;
    private final DestinationTable destinations;
    private final PermitTable permits;
    private final BridgePorts bridgePorts;
    private boolean supportsVxlan;

    @GuardedBy("this")
    private boolean closed;

    private FastPath(Programs programs) {
        this.programs = programs;
        LoadedObject object = programs.object();
        this.destinations = new DestinationTable(new Trie(object.map("destinations")));
        this.permits = new PermitTable(object.map("permits"));
        this.bridgePorts = new BridgePorts(object.map("bridge_ports"), programs.links());
    }

    /// Loads the programs, without attaching them.
    ///
    /// @param ipv6 the prefix of containers' IPv6 addresses
    /// @throws IOException if the kernel lacks a feature, or this process a privilege
    public static FastPath load(int vni, IpPrefix ipv6) throws IOException {
        Programs programs = Programs.load("fast_path");
        try {
            LoadedObject object = programs.object();
            FastPath loaded = new FastPath(programs);
            byte[] ipv4Frame = ByteBuffer.allocate(64).putShort(12, (short) 0x0800).array();
            loaded.supportsVxlan = object.program("wr_probe").test(ipv4Frame) == 1;
            ByteBuffer settings =
                    ByteBuffer.allocate(20).putInt(vni << 8).put(ipv6.address().toBytes(), 0, 12);
            object.map("settings")
                    .put(ONLY_KEY, settings.putInt(loaded.supportsVxlan ? 1 : 0).array());
            return loaded;
        } catch (IOException e) {
            programs.close();
            throw e;
        }
    }

    /// Whether the kernel lets programs encapsulate Ethernet frames.
    public boolean supportsVxlan() {
        return supportsVxlan;
    }

    public DestinationTable destinations() {
        return destinations;
    }

    public PermitTable permits() {
        return permits;
    }

    public BridgePorts bridgePorts() {
        return bridgePorts;
    }

    public Filters filters() throws IOException {
        return new Filters(programs.tc());
    }

    /// The Ethernet address inside a container; null while its interface is not there.
    public @Nullable MacAddress containerMac(Link hostEnd) throws IOException {
        Link inside = programs.links().peerOf(hostEnd);
        return inside == null ? null : inside.address();
    }

    /// Attaches the programs to exactly these links, and turns them on. Other links keep Warren's
    /// qdisc, because a link drops what it sends while a qdisc is added or deleted.
    public void attach(Filters present, Map<Integer, Hook> hooks) throws IOException {
        LoadedObject object = programs.object();
        Rtnetlink links = programs.links();
        Map<Integer, BpfProgram> wanted = new HashMap<>();
        present.owned().forEach(link -> wanted.put(link, object.program("wr_idle")));
        for (Map.Entry<Integer, Hook> hook : hooks.entrySet()) {
            String name = "wr_" + hook.getValue().name().toLowerCase(Locale.ROOT);
            wanted.put(hook.getKey(), object.program(name));
        }
        boolean wasOn = links.link(MARKER.name()) != null;
        if (wasOn) { // first, so that a replaced program hands over without a gap
            MARKER.turnOn(object, links);
        }
        present.setFastPath(wanted);
        if (!wasOn) { // last, so that all links start together
            MARKER.turnOn(object, links);
        }
    }

    /// Stops this agent's programs until the next [#attach]. Unlike [#turnOffAll], it opens
    /// nothing.
    public void turnOff() throws IOException {
        programs.object().map("marker").delete(ONLY_KEY);
    }

    /// Turns off the programs of this agent or of an earlier one. They stay attached.
    ///
    /// @return whether they were on
    @CanIgnoreReturnValue
    public static boolean turnOffAll() throws IOException {
        return MARKER.delete();
    }

    /// Like [#turnOffAll], but then detaches the programs and deletes the qdiscs that only they
    /// use.
    @CanIgnoreReturnValue
    public static boolean remove() throws IOException {
        boolean wasOn = turnOffAll();
        Filters.updateIfSupported(it -> it.setFastPath(Map.of()));
        return wasOn;
    }

    /// The bytes of IP packets that the programs have sent and received by VXLAN.
    public synchronized ByteCounts vxlanBytes() throws IOException {
        if (closed) {
            throw new IOException("the agent is stopping");
        }
        long[] sums = programs.object().map("vxlan_bytes").sum(ONLY_KEY);
        return new ByteCounts(sums[0], sums[1]);
    }

    /// Attached programs keep forwarding.
    @Override
    public synchronized void close() {
        closed = true;
        programs.close();
    }

    static ByteBuffer littleEndian(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private record Trie(BpfMap map) implements DestinationTable.Store {
        @Override
        public void put(IpPrefix prefix, Destination destination) throws IOException {
            map.put(key(prefix), destination.encode());
        }

        @Override
        public void delete(IpPrefix prefix) throws IOException {
            map.delete(key(prefix));
        }

        private static byte[] key(IpPrefix prefix) {
            return littleEndian(8).putInt(prefix.length()).put(prefix.address().toBytes()).array();
        }
    }
}
