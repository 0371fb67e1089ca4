// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Set;
import warren.agent.machine.host.AgentSocket;
import warren.agent.node.MessageKinds;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.NamedAddress;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// A malicious member's grant and admission messages to one victim, as holder and as issuer.
public final class ExtremeGrants {
    private final AgentSocket socket;
    private final IpAddress victim;
    private final NamedAddress client;
    private final ExtremeValues values;
    private final MessageKinds kinds;
    private int requests;
    private int queries;
    private long token;
    private GrantMessage lastReply = new GrantMessage.Recall();

    /// @param client a container of the victim
    public ExtremeGrants(
            AgentSocket socket,
            IpAddress victim,
            NamedAddress client,
            ExtremeValues values,
            MessageKinds kinds) {
        this.socket = socket;
        this.victim = victim;
        this.client = client;
        this.values = values;
        this.kinds = kinds;
        kinds.expect(GrantMessage.class);
        kinds.expect(AdmissionMessage.class);
        socket.subscribe(
                it -> it,
                _ -> WorkerPolicy.Input.RESPONSE,
                (from, datagram) -> {
                    if (from.address().equals(victim)) {
                        receive(datagram);
                    }
                });
    }

    public void send() {
        send(new GrantMessage.Recall());
        send(new GrantMessage.Request(values.number(), token, grants(), grants()));
        IpAddress target = values.pick(client.address(), IpAddress.v4(values.integer()));
        socket.send(victim, new AdmissionMessage.Query(values.number(), target, grants()).encode());
    }

    private void receive(byte[] datagram) {
        switch (GrantMessage.parse(datagram)) {
            case GrantMessage.Request request -> answer(request);
            case GrantMessage.Retry retry -> token = retry.token();
            case GrantMessage.Granted granted -> {
                token = granted.token();
                assertEquals(Set.of(client), granted.grants());
                kinds.handled(GrantMessage.Request.class);
            }
            case GrantMessage.Recall _ -> {} // it never gives a grant back
            case null -> {}
        }
        switch (AdmissionMessage.parse(datagram)) {
            case AdmissionMessage.Query query -> answer(query);
            case AdmissionMessage.Reply _ -> kinds.handled(AdmissionMessage.Query.class);
            case null -> {}
        }
    }

    /// The victim's first request follows a recall, and later ones repeat the last reply's token.
    private void answer(GrantMessage.Request request) {
        if (requests == 0 || request.token() == Long.MAX_VALUE - requests + 1) {
            kinds.handled(lastReply.getClass());
        }
        long next = Long.MAX_VALUE - requests;
        Set<NamedAddress> granted = grants();
        granted.addAll(request.wanted());
        lastReply =
                requests++ % 2 == 0
                        ? new GrantMessage.Retry(request.number(), next)
                        : new GrantMessage.Granted(request.number(), next, granted);
        send(lastReply);
    }

    /// The victim asks 25 times in half a second, and more often only after such a reply.
    private void answer(AdmissionMessage.Query query) {
        socket.send(victim, new AdmissionMessage.Reply(query.number(), true).encode());
        if (++queries > 50) {
            kinds.handled(AdmissionMessage.Reply.class);
        }
    }

    private Set<NamedAddress> grants() {
        Set<NamedAddress> grants = new HashSet<>(Set.of(client));
        for (int left = values.pick(0, 400); left > 0; left--) {
            grants.add(
                    new NamedAddress(
                            "x".repeat(NamedAddress.MAX_LENGTH),
                            IpAddress.v4(values.integer() + left)));
        }
        return grants;
    }

    private void send(GrantMessage message) {
        socket.send(victim, message.encode());
    }
}
