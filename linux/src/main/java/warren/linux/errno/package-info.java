// SPDX-License-Identifier: Apache-2.0

/// Kernel errors: their numbers and names, and the exception that carries one together with the
/// operation and its target. All other packages of this module use it.
@NullMarked
package warren.linux.errno;

import org.jspecify.annotations.NullMarked;
