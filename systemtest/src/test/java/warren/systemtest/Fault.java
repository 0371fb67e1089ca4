// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import org.jspecify.annotations.Nullable;

/// A row of the fault table, as seen from node `a` of a [FaultLab].
///
/// @param words what the printed problem must contain
/// @param remedy does what the words say; null if the finding must carry a command
/// @param cleanup returns the lab to its initial state after the problem has cleared
record Fault(
        String name,
        String code,
        Action inject,
        String words,
        @Nullable Action remedy,
        Action cleanup) {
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
        return new Fault(name, code, inject, "", null, _ -> {});
    }

    Fault remedy(String printed, Action action) {
        return new Fault(name, code, inject, printed, action, cleanup);
    }

    Fault cleanup(Action action) {
        return new Fault(name, code, inject, words, remedy, action);
    }

    @Override
    public String toString() {
        return name;
    }
}
