// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.control.BuildInfo;
import warren.control.FastPathStatus;
import warren.control.Route;
import warren.control.Routes;
import warren.control.Status;
import warren.control.WebSocketStatus;

/// What `warren status` shows from other routes than [Routes#STATUS], whose record cannot grow.
/// Each part is null if the agent is too old to have its route, or has just stopped.
///
/// @param entryPoint also null if this node is no entry point
/// @param build of the running agent, which can differ from that of this command
record StatusExtras(
        @Nullable FastPathStatus fastPath, @Nullable String entryPoint, @Nullable BuildInfo build) {
    private static final StatusExtras NONE = new StatusExtras(null, null, null);

    static StatusExtras fetch(Console console, Status status) {
        boolean joined = status.node() != null;
        WebSocketStatus webSocket = joined ? ask(console, Routes.WEBSOCKET) : null;
        return new StatusExtras(
                joined ? ask(console, Routes.FAST_PATH) : null,
                webSocket == null ? null : webSocket.url(),
                ask(console, Routes.VERSION));
    }

    /// Null if the agent does not answer, or does not have the route.
    static <R> @Nullable R ask(Console console, Route<Route.Empty, R> route) {
        try {
            return console.agent().call(route);
        } catch (IOException _) {
            return null;
        }
    }

    /// The status as JSON, with these parts as further fields.
    String addTo(Status status) {
        if (equals(NONE)) {
            return status.jsonText();
        }
        ObjectNode all = (ObjectNode) JsonMapper.shared().readTree(status.json());
        if (fastPath != null) {
            all.set("fastPath", JsonMapper.shared().readTree(fastPath.json()));
        }
        if (entryPoint != null) {
            all.put("entryPoint", entryPoint);
        }
        if (build != null) {
            all.put("commit", build.commit());
        }
        return JsonMapper.shared().writeValueAsString(all);
    }
}
