// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import warren.lab.Fixtures;

/// A build that a node can run: a name from `testing/systemtest/releases`, or the checkout's own.
record Release(String name) {
    static final Release CURRENT = new Release("current");
    static final Release LAST = new Release(Fixtures.LAST_RELEASE);

    Release {
        if (!name.equals("current") && !name.equals(Fixtures.LAST_RELEASE)) {
            throw new IllegalArgumentException(
                    "release '" + name + "' is not " + Fixtures.LAST_RELEASE);
        }
    }
}
