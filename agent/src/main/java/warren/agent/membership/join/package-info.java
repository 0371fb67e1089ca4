// SPDX-License-Identifier: Apache-2.0

/// The join exchange: serving it, dialling it, and repeating it to recover a missed secret.
@NullMarked
package warren.agent.membership.join;

import org.jspecify.annotations.NullMarked;
