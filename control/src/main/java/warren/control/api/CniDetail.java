// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.CniSetup;
import warren.control.Message;
import warren.control.json.Inline;

/// The response to `warren cni`, with the state of the network configuration.
///
/// @param edited whether the administrator has changed the file, so that it was kept; null from an
///     older agent
/// @param defaultFile the configuration that containerd and CRI-O use by default; null after
///     `disable`, and from an older agent
public record CniDetail(
        @Inline CniSetup setup, @Nullable Boolean edited, @Nullable String defaultFile)
        implements Message {}
