// SPDX-License-Identifier: Apache-2.0

/// The typed settings of `agent.conf`. Unlike `config`, this package is not exported, so a new
/// setting adds nothing to the public Java API.
@NullMarked
package warren.agent.setting;

import org.jspecify.annotations.NullMarked;
