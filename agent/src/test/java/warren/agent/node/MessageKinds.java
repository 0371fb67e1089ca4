// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The kinds of messages that a test has yet to deliver. Where the product has a type for each
/// kind, a new kind fails the test until the test sends it.
public final class MessageKinds {
    private final Set<Object> missing = new HashSet<>();

    /// @param family an enum, or a sealed interface
    public void expect(Class<?> family) {
        Object[] kinds =
                family.isEnum() ? family.getEnumConstants() : family.getPermittedSubclasses();
        Collections.addAll(missing, kinds);
    }

    /// Notes a reaction of an honest node that shows that it has handled these kinds.
    public void handled(Object... kinds) {
        List.of(kinds).forEach(missing::remove);
    }

    void assertAllHandledExcept(Object... exceptions) {
        assertEquals(Set.of(exceptions), missing, "the kinds that no honest node has handled");
    }
}
