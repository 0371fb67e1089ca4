// SPDX-License-Identifier: Apache-2.0
package warren.cli;

/// Prints a message if Ctrl-C stops the process while this is open.
final class Interruption implements AutoCloseable {
    private final Thread hook;

    /// @param report called on its own thread during shutdown
    Interruption(Runnable report) {
        hook = new Thread(report, "interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // Shutdown has begun, and the hook is running.
        }
    }
}
