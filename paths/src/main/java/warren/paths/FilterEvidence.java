// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;

/// What the tests of [FilterWatch] have shown about one endpoint that has failed its check.
final class FilterEvidence {
    /// After this many tests without any reply, an endpoint is taken to be gone.
    private static final int SILENT_TESTS = 3;

    /// The limit for an endpoint with heavy loss, where three silent tests happen by chance.
    private static final int LOSSY_SILENT_TESTS = 10;

    /// Under heavy loss, a single test can look like a filter or like a working path by chance. So
    /// the loss is assumed until this many answered tests in a row have shown something else.
    private static final int LOSS_FREE_TESTS = 4;

    private @Nullable TunnelHealth filter;

    /// For how many more tests heavy loss is assumed.
    private int lossyTests;

    /// How many tests in a row got no reply at all.
    private int silentTests;

    // Each of these signs may shorten one backoff. If the retry then fails, the sign was wrong.
    private boolean repliesUsed;
    private boolean silenceUsed;

    /// The filter that the tests show, which may be one that drops most packets; null if none.
    @Nullable TunnelHealth filter() {
        return filter;
    }

    void checkFailed(TunnelHealth reason) {
        if (reason == TunnelHealth.LOSSY) {
            lossyTests = LOSS_FREE_TESTS;
            filter = null;
        } else if (reason.blamesPath()) {
            lossyTests = 0;
        }
    }

    void checkPassed() {
        filter = null;
        lossyTests = 0;
        silentTests = 0;
        repliesUsed = false;
        silenceUsed = false;
    }

    void forgetFilter() {
        filter = null;
    }

    /// Notes a test in which some probes were answered and others were lost.
    ///
    /// @param seen see [FilterTest#filter]
    void probesLost(@Nullable TunnelHealth seen) {
        repliesUsed = false;
        silentTests = 0;
        lossyTests = seen == TunnelHealth.LOSSY ? LOSS_FREE_TESTS : Math.max(0, lossyTests - 1);
        if (lossyTests == 0) {
            filter = seen;
        } else if (seen != null) {
            filter = TunnelHealth.LOSSY;
        }
    }

    /// Notes a test without any reply, and returns whether the endpoint seems to be gone.
    boolean unanswered() {
        return ++silentTests >= (lossyTests > 0 ? LOSSY_SILENT_TESTS : SILENT_TESTS);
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
