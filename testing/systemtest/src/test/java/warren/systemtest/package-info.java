// SPDX-License-Identifier: Apache-2.0

/// Tests the product as its users see it: rules of the whole code base, and nodes in their own
/// namespaces that run the built distribution. Everything that a test creates is in PID, mount and
/// network namespaces that end with the test's JVM, so nothing is left behind.
@NullMarked
package warren.systemtest;

import org.jspecify.annotations.NullMarked;
