// SPDX-License-Identifier: Apache-2.0
package warren.linux.privilege;

import java.util.HashMap;
import java.util.Map;

/// The numbers that [SyscallFilter] uses, in the form in which `filtered.c` prints them.
public final class FilteredCalls {
    private FilteredCalls() {}

    public static Map<String, String> of(String architecture) throws ReflectiveOperationException {
        Map<String, String> numbers = new HashMap<>();
        for (var component : SyscallFilter.Abi.class.getRecordComponents()) {
            Object number = component.getAccessor().invoke(SyscallFilter.ABIS.get(architecture));
            numbers.put(component.getName(), number.toString());
        }
        return numbers;
    }
}
