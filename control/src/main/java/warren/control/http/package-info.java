// SPDX-License-Identifier: Apache-2.0

/// The HTTP client for Unix sockets, used for both the agent's API and Docker's.
@NullMarked
package warren.control.http;

import org.jspecify.annotations.NullMarked;
