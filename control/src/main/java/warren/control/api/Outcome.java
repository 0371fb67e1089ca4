// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.control.json.Inline;

/// The response to a request that can find its work already done. Its JSON is that of the result,
/// with the further field `changed`.
///
/// @param result null if the subject of the request does not exist, such as a removed device
/// @param changed null from an agent that does not report it
public record Outcome<R extends Message>(@Inline @Nullable R result, @Nullable Boolean changed)
        implements Message {
    /// The part of the JSON that does not belong to the result.
    public record Flag(@Nullable Boolean changed) implements Message {}

    public static <R extends Message> Outcome<R> changed(R result) {
        return new Outcome<>(result, true);
    }

    public static <R extends Message> Outcome<R> unchanged(@Nullable R result) {
        return new Outcome<>(result, false);
    }

    /// Whether the agent has said that nothing changed.
    public boolean isUnchanged() {
        return Objects.equals(changed, false);
    }

    /// The result of a request that always has one.
    public R get() {
        return Objects.requireNonNull(result);
    }

    static <R extends Message> Outcome<R> read(Class<R> type, byte[] json)
            throws MalformedJsonException {
        Boolean changed = Message.read(Flag.class, json).changed();
        // Only an unchanged outcome can lack its result.
        boolean empty =
                Objects.equals(changed, false) && JsonMapper.shared().readTree(json).size() == 1;
        return new Outcome<>(empty ? null : Message.read(type, json), changed);
    }
}
