// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// A datagram of the [AdmissionGate]. It grants nothing. `docs/internals/protocols.md` has the
/// layout. Immutable.
sealed interface AdmissionMessage {
    /// Asks whether the rule of the container at `target` is in force for a client.
    ///
    /// @param client its names, each with its address
    record Query(long number, IpAddress target, Set<NamedAddress> client)
            implements AdmissionMessage {}

    /// @param pending whether the rule lists the client, but the ruleset does not admit it yet
    record Reply(long number, boolean pending) implements AdmissionMessage {}

    default WorkerPolicy.Input input() {
        return switch (this) {
            case Query _ -> WorkerPolicy.Input.REQUEST;
            case Reply _ -> WorkerPolicy.Input.RESPONSE;
        };
    }

    default byte[] encode() {
        WireWriter out = new WireWriter();
        switch (this) {
            case Query it -> {
                out.u8(7).u64(it.number).put(it.target.toBytes());
                out.put(GrantCodec.encode(it.client));
            }
            case Reply it -> out.u8(8).u64(it.number).u8(it.pending ? 1 : 0);
        }
        return out.toBytes();
    }

    /// Ignores trailing bytes. Null if the datagram is malformed or of another kind.
    static @Nullable AdmissionMessage parse(byte[] datagram) {
        WireReader in = new WireReader(datagram);
        AdmissionMessage message =
                switch (in.u8()) {
                    case 7 -> new Query(in.u64(), IpAddress.v4(in.u32()), GrantCodec.read(in));
                    case 8 -> new Reply(in.u64(), in.u8() != 0);
                    default -> null;
                };
        return in.failed() ? null : message;
    }
}
