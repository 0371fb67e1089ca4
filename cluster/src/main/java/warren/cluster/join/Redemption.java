// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.util.Arrays;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.WorkerSecret;

/// The issuer's decision on an invitation.
public sealed interface Redemption {
    /// @param secret the current cluster secret
    record Granted(ClusterSecret secret) implements Redemption {}

    /// @param secret the current worker secret
    record GrantedToWorker(WorkerSecret secret, WorkerLimits limits) implements Redemption {}

    /// The codes are part of the protocol: append only.
    enum Denied implements Redemption {
        EXPIRED(1, "the invitation has expired"),
        USED(2, "the invitation has already been used"),
        REVOKED(3, "the invitation was revoked"),
        CANCELLED(4, "the invitation was cancelled because a node was evicted"),
        NOT_FOUND(5, "the issuer no longer has a record of the invitation"),
        MIGRATING(6, "new nodes cannot join until all existing ones are upgraded"),
        CLOCK_BEHIND(7, "the issuer's clock has gone back since it created the invitation"),
        NOT_SAVED(8, "the issuer cannot save its state"),
        NETWORK_REPLACED(9, "a subnet of the invitation now belongs to another network"),

        /// Also stands for the codes of later releases.
        OTHER(255, "the issuer refused the invitation for a reason that its log gives");

        private final int code;
        private final String message;

        Denied(int code, String message) {
            this.code = code;
            this.message = message;
        }

        int code() {
            return code;
        }

        static Denied of(int code) {
            return Arrays.stream(values()).filter(it -> it.code == code).findAny().orElse(OTHER);
        }

        public String message() {
            return message;
        }

        /// Whether the same invitation may be accepted later.
        public boolean isTemporary() {
            return this == MIGRATING || this == CLOCK_BEHIND || this == NOT_SAVED;
        }
    }
}
