// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.wireguard.Blake2s;
import warren.wireguard.MessageKind;
import warren.wireguard.MessageLayout;

/// Selects the recipient of a member's datagram, without any secret key: a handshake initiation is
/// marked with its receiver's public key (mac1), and all other messages carry an index that their
/// receiver chose in the handshake. Allocates nothing. Confined to the loop.
final class Forwarder {
    private final Indices indices;
    private Limits limits;
    private final Blake2s hash = new Blake2s();
    private final byte[] initiation = new byte[MessageLayout.INITIATION_LENGTH];
    private final byte[] mac1 = new byte[MessageLayout.MAC];

    /// Datagrams of members that were not forwarded: no recipient was found, or a limit was
    /// exceeded.
    private long lost;

    private long limited;

    /// @param seed unpredictable
    Forwarder(Indices indices, long seed) {
        this.indices = indices;
        this.limits = new Limits(RelayOptions.MBIT, seed);
    }

    /// Sets the bandwidth limit, in 10⁶ bits a second.
    void limit(int mbit) {
        if (mbit != limits.mbit) {
            limits = new Limits(mbit, limits.seed);
        }
    }

    /// The member to send the datagram to, unchanged; null to drop it.
    @Nullable Member receiver(
            Members members,
            Member sender,
            MemorySegment memory,
            long offset,
            int length,
            long nowNanos) {
        Member receiver = addressee(members, sender, memory, offset, length, nowNanos);
        if (receiver == null) {
            lost++;
            return null;
        }
        if (!limits.allow(sender, receiver, length, nowNanos)) {
            limited++;
            return null;
        }
        return receiver;
    }

    long lost() {
        return lost;
    }

    long limited() {
        return limited;
    }

    private @Nullable Member addressee(
            Members members,
            Member sender,
            MemorySegment memory,
            long offset,
            int length,
            long nowNanos) {
        int second = (int) TimeUnit.NANOSECONDS.toSeconds(nowNanos);
        MessageKind kind = MessageKind.of(memory, offset, length);
        return switch (kind) {
            case INITIATION, RESPONSE -> {
                if (!sender.allowHandshake(nowNanos)) {
                    yield null;
                }
                long receiverOffset = offset + MessageLayout.RESPONSE_RECEIVER;
                Member receiver =
                        kind == MessageKind.INITIATION
                                ? initiationTarget(members, memory, offset)
                                : indexOwner(members, sender, memory, receiverOffset, second);
                int index = memory.get(MessageLayout.LE32, offset + MessageLayout.SENDER);
                boolean usable =
                        receiver != null
                                && receiver != sender
                                && indices.learn(receiver, index, sender, second);
                yield usable ? receiver : null;
            }
            case COOKIE_REPLY ->
                    indexOwner(
                            members,
                            sender,
                            memory,
                            offset + MessageLayout.COOKIE_RECEIVER,
                            second);
            case TRANSPORT ->
                    indexOwner(
                            members,
                            sender,
                            memory,
                            offset + MessageLayout.TRANSPORT_RECEIVER,
                            second);
            case TOO_SHORT, UNKNOWN_TYPE, WRONG_LENGTH -> null;
        };
    }

    /// The member that the sender addresses with the index at `at`.
    private @Nullable Member indexOwner(
            Members members, Member sender, MemorySegment memory, long at, int second) {
        int index = memory.get(MessageLayout.LE32, at);
        return members.withId(indices.owner(sender, index, second));
    }

    /// The member whose public key made the initiation's mac1. Current keys go first, so that a
    /// member cannot divert handshakes by announcing another's key as its next.
    private @Nullable Member initiationTarget(Members members, MemorySegment memory, long offset) {
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset, initiation, 0, initiation.length);
        for (int rank = 0; rank < RotatedKeys.MAX; rank++) {
            for (int i = 0; i < members.all.size(); i++) {
                List<byte[]> keys = members.all.get(i).mac1Keys;
                if (rank < keys.size() && hasMac1(keys.get(rank))) {
                    return members.all.get(i);
                }
            }
        }
        return null;
    }

    private boolean hasMac1(byte[] key) {
        int end = MessageLayout.INITIATION_MAC1;
        hash.beginKeyed(mac1.length, key).update(initiation, 0, end).finish(mac1, 0);
        return Arrays.equals(mac1, 0, mac1.length, initiation, end, end + mac1.length);
    }
}
