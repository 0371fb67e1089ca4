// SPDX-License-Identifier: Apache-2.0

/// Facts about the sockets of other processes, through sock_diag(7).
@NullMarked
package warren.linux.sockdiag;

import org.jspecify.annotations.NullMarked;
