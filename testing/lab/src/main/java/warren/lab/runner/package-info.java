// SPDX-License-Identifier: Apache-2.0

/// Lists and runs JUnit tests for `./dev`, which plans and schedules them without Maven.
@NullMarked
package warren.lab.runner;

import org.jspecify.annotations.NullMarked;
