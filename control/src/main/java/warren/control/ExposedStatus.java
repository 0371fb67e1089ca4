// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An entry of `warren expose list`.
///
/// @param address its address in the overlay network
/// @param allow its own access rule; null if it has none
/// @param warnings why a machine that has just been added may not work; otherwise empty
public record ExposedStatus(
        String name,
        String address,
        String network,
        String target,
        String ports,
        @Nullable String allow,
        List<String> warnings)
        implements Message {}
