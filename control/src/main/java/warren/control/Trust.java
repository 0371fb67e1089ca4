// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The subnets of the underlay that this node trusts.
///
/// @param subnets in CIDR notation
/// @param distrusting names of the nodes there that trust none of them, so traffic is encrypted
public record Trust(List<String> subnets, List<String> distrusting) implements Message {
    public Trust {
        subnets = List.copyOf(subnets);
        distrusting = List.copyOf(distrusting);
    }
}
