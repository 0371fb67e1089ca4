// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// One operation of the agent's API, as both the server and the client see it.
///
/// @param timeout how long the client waits for the response
public record Route<Q, R>(
        String method, String path, Body<Q> request, Body<R> response, Duration timeout) {
    /// The request of a route that takes no body.
    public enum Empty {
        REQUEST
    }

    /// Parses a body.
    public interface Reader<T> {
        T read(byte[] json) throws MalformedJsonException;
    }

    /// How a request or a response is converted from and to JSON.
    public record Body<T>(Reader<T> reader, Function<T, byte[]> writer) {
        static final Body<Empty> NONE = new Body<>(_ -> Empty.REQUEST, _ -> new byte[0]);

        static <T extends Message> Body<T> object(Class<T> type) {
            return new Body<>(json -> Message.read(type, json), message -> message.json());
        }

        static <T extends Message> Body<Outcome<T>> outcome(Class<T> type) {
            return new Body<>(json -> Outcome.read(type, json), outcome -> outcome.json());
        }

        static <T extends Message> Body<List<T>> array(Class<T> type) {
            return new Body<>(
                    json -> Message.readList(type, json), messages -> Message.json(messages));
        }
    }
}
