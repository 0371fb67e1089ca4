// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// What `warren why` has found for one destination. A service has one attempt for each replica.
///
/// @param source the name of the container, device or node that connects
/// @param sourceNode the name of the node on which the source is
/// @param target the name of the container, device or node
/// @param node the name of the node on which the destination is
/// @param network the name of the destination's network; null for a node's tunnel address
/// @param predicted true if no packet could test the connection, so that the outcome is inferred
/// @param micros how long the reply took; null if there was no reply
/// @param path as `warren peers` shows it; null if both ends are on one node, or if none works
/// @param mtu the size of an unfragmented ping that the destination has answered; null if it has
///     answered none
public record Attempt(
        String source,
        String sourceNode,
        String target,
        String node,
        String address,
        @Nullable String network,
        Outcome outcome,
        boolean predicted,
        @Nullable Long micros,
        @Nullable String path,
        @Nullable Integer mtu)
        implements Message {
    /// The names are part of the API.
    public enum Outcome {
        /// The TCP connection was accepted, or the ping was answered.
        CONNECTED,
        /// Small packets pass, but transfers hang because large packets or most packets are lost.
        STALLS,
        NOTHING_LISTENS,
        LOCALHOST_ONLY,
        REFUSED_BY_RULE,
        /// The two ends share no network.
        ISOLATED,
        NO_PATH,
        /// Neither an attempt nor a prediction was possible.
        UNKNOWN
    }

    public Attempt {
        source = Printable.of(source);
        sourceNode = Printable.of(sourceNode);
        target = Printable.of(target);
        node = Printable.of(node);
        address = Printable.of(address);
        network = network == null ? null : Printable.of(network);
        path = path == null ? null : Printable.of(path);
    }

    /// As in "0.4 ms" or "1.2 s".
    public static String timeText(long micros) {
        return micros < 1_000_000
                ? String.format(Locale.ROOT, "%.1f ms", micros / 1e3)
                : String.format(Locale.ROOT, "%.1f s", micros / 1e6);
    }
}
