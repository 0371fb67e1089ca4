// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// An invitation whose issuer is still dialing.
///
/// @param dial the `HOST:PORT` that it dials
/// @param error why the last attempt failed; null if it did not
public record DialStatus(String id, String dial, @Nullable String error) implements Message {}
