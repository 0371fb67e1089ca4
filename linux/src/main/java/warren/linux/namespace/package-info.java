// SPDX-License-Identifier: Apache-2.0

/// Network namespaces: open, identify, enter, create and remove them.
///
/// In Linux, the network namespace is a per-thread attribute. Work in another namespace runs on a
/// dedicated platform thread that exits afterwards. So no shared thread is ever in a foreign
/// namespace.
@NullMarked
package warren.linux.namespace;

import org.jspecify.annotations.NullMarked;
