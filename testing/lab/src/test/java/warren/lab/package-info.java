// SPDX-License-Identifier: Apache-2.0

/// Tests of the parsers in `lab`. Its machines and networks are covered by the tests that use them.
@NullMarked
package warren.lab;

import org.jspecify.annotations.NullMarked;
