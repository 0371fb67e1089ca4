// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.concurrent.CompletableFuture;

/// Why a tunnel stops. The first reason given counts. The thread that runs the tunnel waits for it
/// and then tears everything down. Thread-safe.
public final class Shutdown {
    public enum Reason {
        SOCKET_REMOVED("its socket was removed"),
        INTERFACE_DELETED("its interface was deleted"),
        STOPPED("it was told to stop"),
        /// A loop failed because of a bug or an unexpected kernel error.
        FAILED("a packet loop failed");

        public final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final CompletableFuture<Reason> reason = new CompletableFuture<>();

    void because(Reason why) {
        reason.complete(why);
    }

    boolean isDue() {
        return reason.isDone();
    }

    Reason await() {
        return reason.join();
    }
}
