// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.time.Duration;

/// What came back from an attempt to connect.
///
/// @param text what was tried and what happened, as a sentence for the report
/// @param time how long the attempt took
public record Reply(Kind kind, String text, Duration time) {
    public enum Kind {
        /// The connection was accepted, or the ping was answered.
        ANSWERED,
        /// A TCP reset or an ICMP "port unreachable" came back.
        REFUSED,
        /// Another ICMP error came back, or the source has no route.
        REJECTED,
        TIMED_OUT,
        /// No attempt is possible, so the verdict is a prediction.
        NOT_TRIED
    }

    static Reply notTried(String reason) {
        return new Reply(
                Kind.NOT_TRIED, "no connection was tried, because " + reason, Duration.ZERO);
    }

    /// Interprets a refusal at a port that Warren has chosen, because the user has named none.
    ///
    /// @param byDestination false if a firewall must have refused the connection
    Reply withoutPort(boolean byDestination) {
        return byDestination
                ? new Reply(
                        Kind.ANSWERED,
                        text + ", so the path works, although nothing listens on that port",
                        time)
                : new Reply(Kind.REJECTED, text, time);
    }

    public boolean is(Kind other) {
        return kind == other;
    }

    /// Whether packets have passed in both directions.
    public boolean isFromDestination() {
        return is(Kind.ANSWERED) || is(Kind.REFUSED);
    }
}
