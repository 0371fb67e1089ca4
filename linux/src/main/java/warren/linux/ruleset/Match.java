// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One condition of a rule. Immutable.
///
/// @param values null if it is unknown which values of the field meet the condition
/// @param negated whether the field must have none of the values
public record Match(Field field, @Nullable List<Range> values, boolean negated) {
    public static Match of(Field field, Range values, boolean negated) {
        return new Match(field, List.of(values), negated);
    }

    public static Match unknown(Field field) {
        return new Match(field, null, false);
    }
}
