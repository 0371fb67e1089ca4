// SPDX-License-Identifier: Apache-2.0

/// Elliptic-curve operations from OpenSSL's libcrypto, which is optional.
@NullMarked
package warren.linux.curve;

import org.jspecify.annotations.NullMarked;
