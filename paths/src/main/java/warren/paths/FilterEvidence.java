// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;

/// What the tests of [FilterWatch] have shown about one endpoint that has failed its check.
final class FilterEvidence {
    /// After this many tests without any reply, an endpoint is taken to be gone.
    private static final int SILENT_TESTS = 3;

    /// The limit for an endpoint with heavy loss, where three silent tests happen by chance.
    private static final int LOSSY_SILENT_TESTS = 6;

    private @Nullable TunnelHealth filter;

    /// Whether the endpoint lost packets at random. Lost probes then show no filter.
    private boolean lossy;

    /// How many tests in a row got no reply at all.
    private int silentTests;

    // Each of these signs may shorten one backoff. If the retry then fails, the sign was wrong.
    private boolean repliesUsed;
    private boolean silenceUsed;

    /// The filter that the tests show; null if they show none.
    @Nullable TunnelHealth filter() {
        return filter;
    }

    /// Whether tests could show a filter.
    boolean mayShowFilter() {
        return !lossy;
    }

    void checkFailed(TunnelHealth reason) {
        lossy = reason.blamesPath() ? reason == TunnelHealth.LOSSY : lossy;
        setFilter(filter);
    }

    void checkPassed() {
        filter = null;
        silentTests = 0;
        repliesUsed = false;
        silenceUsed = false;
    }

    void setFilter(@Nullable TunnelHealth seen) {
        filter = lossy ? null : seen;
    }

    /// Notes a test in which some probes were answered and others were lost.
    void probesLost() {
        repliesUsed = false;
        silentTests = 0;
    }

    /// Notes a test without any reply, and returns whether the endpoint seems to be gone.
    boolean unanswered() {
        return ++silentTests >= (lossy ? LOSSY_SILENT_TESTS : SILENT_TESTS);
    }

    /// Whether a test without loss may shorten a backoff. The filter may just not match the probes,
    /// so this returns true only once until probes are lost again.
    boolean useReplies() {
        boolean unused = !repliesUsed;
        repliesUsed = true;
        return unused;
    }

    /// Whether the endpoint's silence may shorten a backoff. Returns true only once.
    boolean useSilence() {
        boolean unused = !silenceUsed;
        silenceUsed = true;
        return unused;
    }
}
