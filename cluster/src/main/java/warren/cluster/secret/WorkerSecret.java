// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.security.MessageDigest;
import java.util.Arrays;

/// A hash of a [ClusterSecret], which is all that a worker gets. Every pair of nodes that includes
/// a worker derives its keys from this secret. It admits no node by itself. Never printed.
public final class WorkerSecret implements EpochSecret {
    private final int number;
    private final int tag;
    private final byte[] bytes;

    /// @param bytes copied; the caller wipes its own array
    WorkerSecret(int number, int tag, byte[] bytes) {
        this.number = number;
        this.tag = tag;
        this.bytes = bytes.clone();
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public int tag() {
        return tag;
    }

    @Override
    public byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public WorkerSecret forWorkers() {
        return new WorkerSecret(number, tag, bytes);
    }

    @Override
    public void destroy() {
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public boolean isDestroyed() {
        return MessageDigest.isEqual(bytes, new byte[bytes.length]);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WorkerSecret secret
                && secret.number == number
                && MessageDigest.isEqual(secret.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return number;
    }

    @Override
    public String toString() {
        return "WorkerSecret(" + number + ", redacted)";
    }
}
