// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.EOFException;
import java.io.IOException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// An event from Docker's stream.
///
/// @param container the container's ID; empty if the event concerns only a network
/// @param network the network's ID; empty for container events
/// @param signal the number of the signal in a `kill` event; empty for other events. Docker
///     overwrites it if the container has a label named `signal`
record DockerEvent(String action, String container, String network, String signal) {
    /// Selects the events that affect names, readiness or networks.
    static final String FILTER =
            """
    {"type":["container","network"],\
    "event":["create","start","rename","health_status","connect","disconnect","destroy",\
            "kill","die","pause","unpause"]}""";

    /// Reads one event without reading ahead. Skips a container's attributes, which include its
    /// image's labels and can have any name and size.
    static DockerEvent read(JsonParser json) throws IOException {
        String action = "";
        String actor = "";
        String container = "";
        String signal = "";
        boolean isNetwork = false;
        do {
            JsonToken token = json.nextToken();
            if (token == null) {
                throw new EOFException("Docker closed the event stream");
            }
            if (token == JsonToken.VALUE_STRING) {
                switch (json.streamReadContext().pathAsPointer().toString()) {
                    case "/Type" -> isNetwork = json.getString().equals("network");
                    case "/Action" -> action = json.getString();
                    case "/Actor/ID" -> actor = json.getString();
                    case "/Actor/Attributes/container" ->
                            container = isNetwork ? json.getString() : "";
                    case "/Actor/Attributes/signal" ->
                            signal = action.equals("kill") ? BoundedText.read(json) : "";
                    default -> {}
                }
            }
        } while (!json.streamReadContext().inRoot());
        return isNetwork
                ? new DockerEvent(action, container, actor, "")
                : new DockerEvent(action, actor, "", signal);
    }
}
