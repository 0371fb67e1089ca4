// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `warren device add` with `--reach` or with several networks. It has routes of its own, because
/// an agent of version 0.3.0 would ignore these fields, and give the device full access.
///
/// @param furtherNetworks those besides the request's network
/// @param reach the only destinations of the device, in the syntax of an access rule; null for all
public record LimitedDeviceRequest(
        @Inline DeviceRequest device, List<String> furtherNetworks, @Nullable String reach)
        implements Message {}
