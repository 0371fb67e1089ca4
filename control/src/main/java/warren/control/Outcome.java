// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The response to a request that can find its work already done. Its JSON is that of the result,
/// with the further field `changed`.
///
/// @param result null if the subject of the request does not exist, such as a removed device
public record Outcome<R extends Message>(@Inline @Nullable R result, boolean changed)
        implements Message {
    /// The part of the JSON that does not belong to the result.
    public record Flag(boolean changed) implements Message {}

    public static <R extends Message> Outcome<R> changed(R result) {
        return new Outcome<>(result, true);
    }

    public static <R extends Message> Outcome<R> unchanged(@Nullable R result) {
        return new Outcome<>(result, false);
    }

    /// The result of a request that always has one.
    public R get() {
        return Objects.requireNonNull(result);
    }

    static <R extends Message> Outcome<R> read(Class<R> type, byte[] json)
            throws MalformedJsonException {
        boolean changed = Message.read(Flag.class, json).changed();
        // Only an unchanged outcome can lack its result.
        boolean empty = !changed && Json.parse(json).size() == 1;
        return new Outcome<>(empty ? null : Message.read(type, json), changed);
    }
}
