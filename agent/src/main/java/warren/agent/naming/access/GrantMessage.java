// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;

/// A datagram between the *holder* of grants, which enforces a rule, and their *issuer*, which owns
/// the addresses. `docs/internals/protocols.md` has the layout. Immutable.
public sealed interface GrantMessage {
    /// Replaces all grants of the holder.
    ///
    /// @param token the issuer's current one. It changes with each accepted request, so a delayed
    ///     request cannot undo a later one
    /// @param inUse what the holder's ruleset may still admit
    record Request(long number, long token, Set<NamedAddress> wanted, Set<NamedAddress> inUse)
            implements GrantMessage {}

    /// @param token for the next request
    record Granted(long number, long token, Set<NamedAddress> grants) implements GrantMessage {}

    /// The request had another token, and changed nothing.
    record Retry(long number, long token) implements GrantMessage {}

    /// Asks for a request, because an address has lost its granted name.
    record Recall() implements GrantMessage {}

    default WorkerPolicy.Input input() {
        return switch (this) {
            case Request _ -> WorkerPolicy.Input.REQUEST;
            case Granted _, Retry _, Recall _ -> WorkerPolicy.Input.RESPONSE;
        };
    }

    default byte[] encode() {
        WireWriter out = new WireWriter();
        switch (this) {
            case Request it -> {
                out.u8(3).u64(it.number).u64(it.token);
                out.put(GrantCodec.encode(it.wanted)).put(GrantCodec.encode(it.inUse));
            }
            case Granted it ->
                    out.u8(4).u64(it.number).u64(it.token).put(GrantCodec.encode(it.grants));
            case Retry it -> out.u8(5).u64(it.number).u64(it.token);
            case Recall _ -> out.u8(6);
        }
        return out.toBytes();
    }

    /// Ignores trailing bytes. Null if the datagram is malformed or of another kind.
    static @Nullable GrantMessage parse(byte[] datagram) {
        WireReader in = new WireReader(datagram);
        GrantMessage message =
                switch (in.u8()) {
                    case 3 ->
                            new Request(
                                    in.u64(), in.u64(), GrantCodec.read(in), GrantCodec.read(in));
                    case 4 -> new Granted(in.u64(), in.u64(), GrantCodec.read(in));
                    case 5 -> new Retry(in.u64(), in.u64());
                    case 6 -> new Recall();
                    default -> null;
                };
        return in.failed() ? null : message;
    }
}
