// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.agent.Agent;
import warren.agent.base.store.NodeFiles;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.ForgetRequest;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Message;
import warren.control.NetworkRequest;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Route;
import warren.control.Routes;

/// Requests that succeed if the wanted state already holds.
class IfNeededTest extends TwoPermanentNodes {
    private static final String KEY = "HIgo9xNzJMWLKASShiTqIybxZ0U3wGLiUeJ1PKf8ykw=";
    private static final String OTHER_KEY = "xTIBA5rboUvnH4htodjb6e697QjLERt1NAB4mZqp8Dg=";

    /// Sends a request twice. Only the first may change something.
    private static <Q, R extends Message> List<Outcome<R>> twice(
            Agents.Agent agent, Route<Q, Outcome<R>> route, Q request) throws IOException {
        Outcome<R> first = agent.daemon().call(route, request);
        Outcome<R> second = agent.daemon().call(route, request);
        assertEquals(List.of(true, false), List.of(first.changed(), second.changed()));
        return List.of(first, second);
    }

    private static <Q> void assertRefused(
            String reason, Agents.Agent agent, Route<Q, ?> route, Q request) {
        var refusal =
                assertThrows(RefusedException.class, () -> agent.daemon().call(route, request));
        assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
    }

    @Test
    void init() throws IOException {
        Agents.Agent c = agents.new Agent("c");
        var request = new InitRequest("c", "10.77.0.0/16", List.of("c.example"), false);
        var outcomes = twice(c, Routes.INIT_IF_NEEDED, request);
        assertEquals(outcomes.getFirst().get().withAlreadyMember(), outcomes.getLast().get());

        assertRefused("already", c, Routes.INIT, request);
        assertRefused(
                "renamed", c, Routes.INIT_IF_NEEDED, new InitRequest("d", null, List.of(), false));
        assertRefused(
                "10.77.0.0/16",
                c,
                Routes.INIT_IF_NEEDED,
                new InitRequest("c", "10.78.0.0/16", List.of(), false));
    }

    @Test
    void joinWithATokenEvenIfItsMemberIsDownOrItsSecretIsOld() throws IOException {
        Agents.Agent c = agents.new Agent("c");
        var join =
                new JoinRequest(
                        a.daemon().call(Routes.TOKEN).token(), "c", List.of(), false, null, null);
        var request = join;
        twice(c, Routes.JOIN_IF_NEEDED, request);
        assertRefused("already", c, Routes.JOIN, join);
        assertRefused("permanent", c, Routes.JOIN_IF_NEEDED, Agents.ephemeral(join, 60L));
        assertRefused("is a node of cluster", agents.init("other"), Routes.JOIN_IF_NEEDED, request);

        a.daemon().call(Routes.ROTATE_SECRET);
        pass(20);
        agents.cutOff(c);
        pass(60);
        assertFalse(c.daemon().call(Routes.JOIN_IF_NEEDED, request).changed());
    }

    @Test
    void anEvictedNodeIsNotAMember() throws IOException {
        var join =
                new JoinRequest(
                        a.daemon().call(Routes.TOKEN).token(), "b", List.of(), false, null, null);
        a.daemon().call(Routes.EVICT, new NodeRequest("b"));
        pass(60);
        assertRefused("evicted", b, Routes.JOIN_IF_NEEDED, join);
        assertRefused(
                "evicted", b, Routes.INIT_IF_NEEDED, new InitRequest(null, null, List.of(), false));
    }

    @Test
    void aRepeatedJoinIgnoresTheCaseOfNames() throws IOException {
        Agents.Agent c = agents.new Agent("c");
        String invitation =
                a.daemon()
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation();
        c.join(new JoinRequest(invitation, "WEB1", List.of("WEB1.example"), false, null, null));
        assertTrue(
                c.join(
                                new JoinRequest(
                                        invitation,
                                        "web1",
                                        List.of("web1.example"),
                                        false,
                                        null,
                                        null))
                        .alreadyMember());
    }

    @Test
    void leave() throws IOException {
        twice(b, Routes.LEAVE_IF_NEEDED, new LeaveRequest(false));
        assertRefused("not a node", b, Routes.LEAVE, new LeaveRequest(false));
        assertFalse(b.daemon().call(Routes.LEAVE, new LeaveRequest(true)).changed());
    }

    @Test
    void aNodeThatCannotStartHasNotLeft() throws IOException {
        b.daemon().close();
        Files.writeString(b.file(NodeFiles.IDENTITY), "damaged");
        b.restart();
        assertRefused("identity", b, Routes.LEAVE_IF_NEEDED, new LeaveRequest(false));
        twice(b, Routes.LEAVE_IF_NEEDED, new LeaveRequest(true));
    }

    @Test
    void forgetSkipsOnlyNodesThatAreGone() throws IOException {
        agents.join("left", a).leave(new LeaveRequest(false));
        agents.destroy(agents.join("dead", a));
        pass(60);

        var request = new ForgetRequest(List.of("left", "dead", "unknown"), null);
        var outcomes = twice(a, Routes.FORGET_IF_NEEDED, request);
        assertEquals(
                List.of("dead"),
                outcomes.getFirst().get().nodes().stream().map(NodeRef::name).toList());
        assertRefused(
                "is alive", a, Routes.FORGET_IF_NEEDED, new ForgetRequest(List.of("b"), null));
        assertFalse(a.daemon().call(Routes.FORGET, new NodeRequest("dead")).changed());
        assertRefused("no node named", a, Routes.FORGET, new NodeRequest("unknown"));
    }

    @Test
    void networks() throws IOException {
        var request = new NetworkRequest("back", null, false);
        twice(a, Routes.CREATE_NETWORK, request);
        twice(a, Routes.REMOVE_NETWORK_IF_NEEDED, request);
        assertRefused("no network named", a, Routes.REMOVE_NETWORK, request);
    }

    @Test
    void devices() throws IOException {
        var outcomes = twice(a, Routes.ADD_DEVICE_IF_NEEDED, laptop(KEY, null, null));
        assertEquals(outcomes.getFirst().get(), outcomes.getLast().get());

        a.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false));
        assertRefused("another key", a, Routes.ADD_DEVICE_IF_NEEDED, laptop(OTHER_KEY, null, null));
        assertRefused("--public-key", a, Routes.ADD_DEVICE_IF_NEEDED, laptop(null, null, null));
        assertRefused(
                "on network warren", a, Routes.ADD_DEVICE_IF_NEEDED, laptop(KEY, "back", null));
        assertRefused("without --ttl", a, Routes.ADD_DEVICE_IF_NEEDED, laptop(KEY, null, 60L));
        pass(5);
        assertRefused("a has a device", b, Routes.REMOVE_DEVICE_IF_NEEDED, new DeviceRef("laptop"));
        twice(a, Routes.REMOVE_DEVICE_IF_NEEDED, new DeviceRef("laptop"));

        a.daemon().call(Routes.ADD_DEVICE, laptop(KEY, "back", null));
        assertRefused("on network back", a, Routes.ADD_DEVICE_IF_NEEDED, laptop(KEY, null, null));
    }

    private static DeviceRequest laptop(String key, String network, Long ttl) {
        return new DeviceRequest("laptop", network, key, null, false, ttl);
    }
}
