// SPDX-License-Identifier: Apache-2.0

/// The HTTP server of `warren web`. The page itself is in this package's resources.
@NullMarked
package warren.cli.web;

import org.jspecify.annotations.NullMarked;
