// SPDX-License-Identifier: Apache-2.0
package warren.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;

/// Collects the response to one request: its messages up to the acknowledgement or the end of the
/// dump. Messages with another sequence number or port belong to other requests and are ignored.
/// Confined to the call that sent the request.
final class Response {
    private final String operation;
    private final int sequence;
    private final int port;
    private final List<NetlinkMessage> messages = new ArrayList<>();
    private Consumer<NetlinkMessage> receiver = messages::add;
    private boolean interrupted;
    private @Nullable Malformed malformed;

    Response(String operation, int sequence, int port) {
        this.operation = operation;
        this.sequence = sequence;
        this.port = port;
    }

    /// Adds received messages; true once the response is complete. A malformed datagram does not
    /// end the response, because the rest must be read from the socket anyway.
    ///
    /// @throws NetlinkException if the kernel refused, or if the complete response is malformed
    boolean accept(NetlinkMessage.Batch batch) throws NetlinkException {
        malformed = malformed == null ? batch.malformed() : malformed;
        for (var message : batch.messages()) {
            if (message.sequence() == sequence && message.port() == port && accept(message)) {
                return true;
            }
        }
        return false;
    }

    /// Passes further messages on instead of collecting them.
    void passTo(Consumer<NetlinkMessage> next) {
        receiver = next;
    }

    List<NetlinkMessage> messages() {
        return messages;
    }

    /// Whether the kernel reports a change between the parts of the dump.
    boolean interrupted() {
        return interrupted;
    }

    private boolean accept(NetlinkMessage message) throws NetlinkException {
        interrupted |= (message.flags() & NetlinkConstants.NLM_F_DUMP_INTR) != 0;
        switch (message.type()) {
            case NetlinkConstants.NLMSG_NOOP -> {
                return false;
            }
            case NetlinkConstants.NLMSG_ERROR, NetlinkConstants.NLMSG_DONE -> {
                Acknowledgement.of(message).check(operation);
                requireWellFormed();
                return true;
            }
            case NetlinkConstants.NLMSG_OVERRUN ->
                    throw new NetlinkException(operation, Errno.ENOBUFS, "overrun");
            default -> {
                receiver.accept(message);
                return false;
            }
        }
    }

    private void requireWellFormed() throws NetlinkException {
        if (malformed != null) {
            throw new NetlinkException(operation, Errno.EPROTO, "answer is " + malformed);
        }
    }
}
