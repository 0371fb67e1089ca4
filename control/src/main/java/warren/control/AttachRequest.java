// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren attach`: give a container an interface on the overlay network.
///
/// @param name the container's name, unique on its node
/// @param netns path of its network namespace, as the agent sees it
/// @param address the requested address, or an isolated network to allocate from; null to allocate
///     from the shared network
/// @param ifname the name of its interface; null for `eth0`
public record AttachRequest(
        String name, String netns, @Nullable String address, @Nullable String ifname)
        implements Message {}
