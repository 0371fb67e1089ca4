// SPDX-License-Identifier: Apache-2.0

/// `warren doctor`: the tests that are too expensive for `status`.
@NullMarked
package warren.agent.diagnostics.doctor;

import org.jspecify.annotations.NullMarked;
