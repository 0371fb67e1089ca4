// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// Closes collections of machines, networks and similar resources.
public final class Resources {
    private Resources() {}

    /// Closes every resource in order, even if closing an earlier resource fails. For example, a
    /// busy cgroup on one machine must not leave the other machines running.
    ///
    /// @throws LabException with the first failure as its cause, and later failures suppressed
    public static void closeAll(Iterable<? extends AutoCloseable> resources) {
        LabException failure = null;
        for (AutoCloseable resource : resources) {
            try {
                resource.close();
            } catch (Exception e) {
                if (failure == null) {
                    failure = new LabException("closing failed: " + e.getMessage(), e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
