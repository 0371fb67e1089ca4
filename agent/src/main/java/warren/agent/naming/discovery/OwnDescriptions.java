// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.naming.discovery.DescriptionMessage.Piece;
import warren.agent.naming.discovery.DescriptionMessage.Request;

/// The descriptions of this node's shared containers. They are read from Docker again after each
/// start of the agent. Thread-safe.
public final class OwnDescriptions {
    private volatile Map<String, EncodedDescription> byShortId = Map.of();

    public void set(Collection<EncodedDescription> all) {
        byShortId =
                all.stream()
                        .collect(
                                Collectors.toMap(
                                        EncodedDescription::shortId,
                                        it -> it,
                                        (first, _) -> first));
    }

    public @Nullable EncodedDescription get(String shortId) {
        return byShortId.get(shortId);
    }

    /// Null if this node has no such description, or no longer has that version.
    public @Nullable Piece answer(Request request) {
        EncodedDescription description = get(request.id());
        if (description == null
                || description.hash() != request.hash()
                || request.offset() >= description.length()) {
            return null;
        }
        int end = Math.min(description.length(), request.offset() + DescriptionMessage.PIECE_BYTES);
        return new Piece(
                request,
                description.length(),
                Arrays.copyOfRange(description.toBytes(), request.offset(), end));
    }
}
