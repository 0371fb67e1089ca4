// SPDX-License-Identifier: Apache-2.0

/// The table of typed [Settings], and the syntax of `/etc/warren/agent.conf`.
@NullMarked
package warren.agent.base.config;

import org.jspecify.annotations.NullMarked;
