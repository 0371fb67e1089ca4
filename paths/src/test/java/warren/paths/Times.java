// SPDX-License-Identifier: Apache-2.0
package warren.paths;

final class Times {
    static final PathTime ZERO = new PathTime(0);

    private Times() {}
}
