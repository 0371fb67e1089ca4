// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.control.BuildInfo;
import warren.control.FastPathStatus;
import warren.control.Routes;
import warren.control.Status;
import warren.control.WebSocketStatus;

/// What `warren status` shows from other routes than [Routes#STATUS]. Each part is null if the
/// agent runs no node, or has just stopped.
///
/// @param entryPoint also null if this node is no entry point
/// @param build of the running agent, which can differ from that of this command
record StatusExtras(
        @Nullable FastPathStatus fastPath, @Nullable String entryPoint, @Nullable BuildInfo build) {
    static StatusExtras fetch(Console console, Status status) {
        boolean joined = status.node() != null;
        return new StatusExtras(
                joined ? console.ask(Routes.FAST_PATH).orElse(null) : null,
                joined
                        ? console.ask(Routes.WEBSOCKET).map(WebSocketStatus::url).orElse(null)
                        : null,
                console.ask(Routes.VERSION).orElse(null));
    }

    /// The status as JSON, with these parts as further fields.
    String addTo(Status status) {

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
