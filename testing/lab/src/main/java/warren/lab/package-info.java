// SPDX-License-Identifier: Apache-2.0

/// Machines made of namespaces, the networks between them and the programs on them, for tests and
/// benchmarks. Not part of the product. Leaves nothing on the host: everything stops with the JVM
/// that created it, even if the JVM is killed.
@NullMarked
package warren.lab;

import org.jspecify.annotations.NullMarked;
