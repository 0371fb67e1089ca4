// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.TokenText;

/// `warren join`: enter the cluster that a token names. Contains the cluster secret, so its text
/// form hides the token.
///
/// @param token what `warren invite` or `warren token` printed on a member
/// @param name the node's name; null for the host's name
/// @param endpoints `HOST[:PORT]` where other nodes reach this one; empty for the host's own
///     addresses
/// @param allowOverlap whether host routes may overlap the overlay network
/// @param via `HOST[:PORT]` of a member, tried before the token's addresses; null for none
/// @param forgetAfterSeconds how long the node may be unreachable before the cluster forgets it;
///     null for a permanent node
public record JoinRequest(
        String token,
        @Nullable String name,
        List<String> endpoints,
        boolean allowOverlap,
        @Nullable String via,
        @Nullable Long forgetAfterSeconds)
        implements Message {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
    public static final Duration MAX_TIMEOUT = Duration.ofDays(365);

    public JoinRequest {
        token = TokenText.clean(token);
        endpoints = List.copyOf(endpoints);
    }

    @Override
    public String toString() {
        return "JoinRequest[token=(redacted), name=" + name + ", endpoints=" + endpoints + "]";
    }
}
