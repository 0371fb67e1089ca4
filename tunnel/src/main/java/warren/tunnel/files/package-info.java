// SPDX-License-Identifier: Apache-2.0

/// The files through which the agent finds and configures its helper processes.
@NullMarked
package warren.tunnel.files;

import org.jspecify.annotations.NullMarked;
