// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A row of the fault table, as seen from node `a` of a [FaultLab].
///
/// @param words text that the printed problem must contain
/// @param remedy follows the printed advice; null if the finding must carry a command
/// @param cleanup returns the lab to its initial state after the problem has cleared
/// @param related other codes that are true of this fault, as another node or command sees it
/// @param firewall the node whose own firewall drops packets that Warren counts; null if none does
record Fault(
        String name,
        String code,
        Action inject,
        String words,
        @Nullable Action remedy,
        Action cleanup,
        Set<String> related,
        @Nullable String firewall) {
    interface Action {
        void apply(FaultLab lab);

        default Action then(Action next) {
            return lab -> {
                apply(lab);
                next.apply(lab);
            };
        }
    }

    static Fault fault(String name, String code, Action inject) {
        return new Fault(name, code, inject, "", null, _ -> {}, Set.of(), null);
    }

    Fault remedy(String printed, Action action) {
        return new Fault(name, code, inject, printed, action, cleanup, related, firewall);
    }

    Fault cleanup(Action action) {
        return new Fault(name, code, inject, words, remedy, action, related, firewall);
    }

    Fault related(String... codes) {
        return new Fault(name, code, inject, words, remedy, cleanup, Set.of(codes), firewall);
    }

    Fault firewall(String node) {
        return new Fault(name, code, inject, words, remedy, cleanup, related, node);
    }

    boolean explains(String reported) {
        return code.equals(reported) || related.contains(reported);
    }

    @Override
    public String toString() {
        return name;
    }
}
