// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// A reading of the [PathClock]. That clock falls behind the host's under overload, so the two must
/// never be compared. Readings may wrap around.
record PathTime(long nanos) implements Comparable<PathTime> {
    PathTime plus(long durationNanos) {
        return new PathTime(nanos + durationNanos);
    }

    /// The nanoseconds from `earlier` to this time.
    long since(PathTime earlier) {
        return nanos - earlier.nanos;
    }

    boolean isBefore(PathTime other) {
        return since(other) < 0;
    }

    boolean hasReached(PathTime deadline) {
        return since(deadline) >= 0;
    }

    @Override
    public int compareTo(PathTime other) {
        return Long.signum(since(other));
    }

    @Override
    public String toString() {
        return nanos / Timings.MILLISECOND + " ms";
    }

    static PathTime earlier(PathTime one, PathTime other) {
        return one.isBefore(other) ? one : other;
    }

    static PathTime later(PathTime one, PathTime other) {
        return one.isBefore(other) ? other : one;
    }
}
