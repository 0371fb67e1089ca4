// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// One node's part of the overlay network.
///
/// @param name the node's name
/// @param id its id in hex
/// @param state `self`, `alive`, `suspect` or `dead`
/// @param prefixes its blocks and single addresses, in order
/// @param asked single addresses that it has claimed tentatively
/// @param lost its claims that lost to another node's claim
public record AddressOwner(
        String name,
        String id,
        String state,
        List<AddressPrefix> prefixes,
        List<String> asked,
        List<String> lost)
        implements Message {
    public AddressOwner {
        prefixes = List.copyOf(prefixes);
        asked = List.copyOf(asked);
        lost = List.copyOf(lost);
    }
}
