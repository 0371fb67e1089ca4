// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.bpf.LoadedObject;
import warren.linux.route.Link;
import warren.linux.route.NewLink;
import warren.linux.route.Rtnetlink;

/// An unused veth pair that switches eBPF programs on. The programs run only while their device map
/// `marker` holds the link, and the kernel empties that map when the link is deleted. A release
/// that lacks the programs deletes the link as a stray container link, so a rollback turns the
/// programs off.
record Marker(String name, String peer) {
    /// The key of a map with one entry.
    static final byte[] ONLY_KEY = new byte[4];

    /// Turns off the programs of any agent, and returns whether they were on.
    @CanIgnoreReturnValue
    boolean delete() throws IOException {
        try (Rtnetlink links = Rtnetlink.open()) {
            Link link = links.link(name);
            return link != null && links.linkDelete(link.index());
        }
    }

    /// Creates the link unless it exists, and puts it into the programs' map.
    void turnOn(LoadedObject programs, Rtnetlink links) throws IOException {
        Link link = links.link(name);
        if (link == null) {
            NewLink.Peer other = new NewLink.Peer(peer, null, null, null);
            link = links.linkAdd(new NewLink.Veth(name, NodeNetwork.marked(), other));
        }
        if (!Snapshot.isOurs(link)) { // an agent was killed while it created the link
            links.linkSet(link.index(), NodeNetwork.marked());
        }
        programs.map("marker").put(ONLY_KEY, FastPath.littleEndian(4).putInt(link.index()).array());
    }
}
