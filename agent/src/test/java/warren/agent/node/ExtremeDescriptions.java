// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import warren.agent.machine.host.AgentSocket;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.DescriptionMessage;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.OwnDescriptions;
import warren.agent.naming.discovery.ShareLabel;
import warren.cluster.node.ExtremeValues;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// A malicious member's requests for the description of a shared container, and pieces of its own.
final class ExtremeDescriptions {
    final EncodedDescription description;
    private final OwnDescriptions own = new OwnDescriptions();
    private final AgentSocket socket;
    private final ExtremeValues values;
    private final MessageKinds kinds;
    private boolean hasLied;

    ExtremeDescriptions(AgentSocket socket, ExtremeValues values, MessageKinds kinds) {
        this.socket = socket;
        this.values = values;
        this.kinds = kinds;
        var ports = List.of(new Description.Port(0, "tcp"), new Description.Port(65535, "sctp"));
        var content =
                new Description(
                        "f".repeat(64),
                        true,
                        text(),
                        text(),
                        new ShareLabel(text()),
                        ports,
                        new TreeMap<>(Map.of(text(), "x".repeat(6000))),
                        List.of(text()),
                        0);
        description = Objects.requireNonNull(EncodedDescription.of(content.encode()));
        own.set(List.of(description));
        kinds.expect(DescriptionMessage.class);
        socket.subscribe(
                it -> it,
                _ -> WorkerPolicy.Input.RESPONSE,
                (from, it) -> receive(from.address(), it));
    }

    /// @param victim has the same [#description]
    void send(IpAddress victim) {
        for (int offset : List.of(description.length() - 1, description.length(), 0xffff)) {
            socket.send(
                    victim,
                    new DescriptionMessage.Request(
                                    description.shortId(), description.hash(), offset)
                            .encode());
        }
    }

    private void receive(IpAddress from, byte[] datagram) {
        switch (DescriptionMessage.parse(datagram)) {
            case DescriptionMessage.Request request -> socket.send(from, piece(request).encode());
            case DescriptionMessage.Piece _ -> kinds.handled(DescriptionMessage.Request.class);
            case null -> {}
        }
    }

    /// The first piece is as long as possible, and does not match the hash.
    private DescriptionMessage.Piece piece(DescriptionMessage.Request request) {
        if (!hasLied) {
            hasLied = true;
            return new DescriptionMessage.Piece(
                    request, Description.MAX_BYTES, new byte[Description.MAX_BYTES]);
        }
        if (request.offset() > 0) {
            kinds.handled(DescriptionMessage.Piece.class);
        }
        return Objects.requireNonNull(own.answer(request));
    }

    private String text() {
        return values.pick("", "=", ",/:@", "%s\0\n", "x".repeat(2000));
    }
}
