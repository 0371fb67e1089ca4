// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.store.StateFiles;

/// Grants by the other node, in a file that exists only while there are any: `own ID | { ID |
/// grants } …` in the frame of [StateFiles].
///
/// @param self an older version's `leave` keeps the file, so that of another node counts as empty
record GrantsFile(NodeId self) {
    private static final int KIND = 'g';
    private static final String TITLE = "grants file";

    StateFile<Map<NodeId, Set<NamedAddress>>> in(StateDirectory directory, String name) {
        return new StateFile<>(directory, name, Map.of(), this::parse, this::encode);
    }

    Map<NodeId, Set<NamedAddress>> parse(byte[] file) {
        WireReader in = StateFiles.open(KIND, file, TITLE);
        NodeId writer = in.id();
        Map<NodeId, Set<NamedAddress>> all = new TreeMap<>();
        while (in.remaining() > 0) {
            all.put(in.id(), GrantCodec.read(in));
        }
        if (!in.isDone()) {
            throw StateFiles.damaged(TITLE);
        }
        return writer.equals(self) ? all : Map.of();
    }

    private byte[] encode(Map<NodeId, Set<NamedAddress>> all) {
        WireWriter out = new WireWriter().put(self);
        all.forEach((node, grants) -> out.put(node).put(GrantCodec.encode(grants)));
        return StateFiles.seal(KIND, out);
    }
}
