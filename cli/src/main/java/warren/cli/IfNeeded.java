// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import warren.control.Message;
import warren.control.Outcome;
import warren.control.Route;

/// Chooses between the two routes of a command that has `--if-needed`.
final class IfNeeded {
    private IfNeeded() {}

    /// @param strict fails if there is nothing to change
    static <Q, R extends Message> Outcome<R> call(
            Arguments arguments,
            Console console,
            Route<Q, R> strict,
            Route<Q, Outcome<R>> ifNeeded,
            Q request)
            throws IOException {
        return arguments.has(Option.IF_NEEDED)
                ? console.agent().call(ifNeeded, request)
                : Outcome.changed(console.agent().call(strict, request));
    }
}
