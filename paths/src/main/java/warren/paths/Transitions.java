// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Receives the transitions of one peer's state machines, such as its [PathState].
interface Transitions {
    /// @param reason the event that has caused the transition
    void add(Object from, Object to, Object reason);
}
