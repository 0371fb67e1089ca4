// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.LinkedHashMap;
import java.util.Map;
import warren.cluster.join.InvitationId;
import warren.cluster.node.HostPort;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.store.StateFiles;

/// The format of the `invitation-dials` file: for each invitation, its ID and the address to dial.
final class DialsFile {
    static final int KIND = 'd';
    private static final String WHAT = "invitation dials file";

    private DialsFile() {}

    static byte[] encode(Map<InvitationId, HostPort> targets) {
        WireWriter out = new WireWriter();
        targets.forEach(
                (id, target) -> {
                    byte[] text = target.toString().getBytes(US_ASCII);
                    out.u64(id.value()).u16(text.length).put(text);
                });
        return StateFiles.seal(KIND, out);
    }

    /// @throws IllegalArgumentException if the file is damaged
    static Map<InvitationId, HostPort> parse(byte[] file) {
        WireReader in = StateFiles.open(KIND, file, WHAT);
        Map<InvitationId, HostPort> targets = new LinkedHashMap<>();
        while (in.remaining() > 0) {
            InvitationId id = new InvitationId(in.u64());
            String text = new String(in.take(in.u16()), US_ASCII);
            if (in.failed()) {
                throw StateFiles.damaged(WHAT);
            }
            targets.put(id, HostPort.parse(text, 1));
        }
        return targets;
    }
}
