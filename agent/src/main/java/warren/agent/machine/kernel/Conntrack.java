// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.linux.sysctl.Sysctl;

/// The size of the kernel's connection tracking table.
///
/// @param limit 0 if there is none
public record Conntrack(int entries, int limit) {
    /// Entries expire all the time, so a table that overflows is mostly just below its limit.
    private static final int FULL_PERCENT = 98;

    /// Reads the table of this network namespace. It is empty if conntrack is not loaded.
    public static Conntrack read() throws IOException {
        Integer entries = Sysctl.net("netfilter", "nf_conntrack_count").find();
        Integer limit = Sysctl.net("netfilter", "nf_conntrack_max").find();
        return entries == null || limit == null
                ? new Conntrack(0, 0)
                : new Conntrack(entries, limit);
    }

    /// Makes this network namespace count the bytes of its new connections, if the kernel has
    /// conntrack.
    public static void countBytes() throws IOException {
        Sysctl accounting = Sysctl.net("netfilter", "nf_conntrack_acct");
        if (accounting.exists()) {
            accounting.write(1);
        }
    }

    public @Nullable Diagnosis problem() {
        if (limit <= 0 || 100L * entries < (long) FULL_PERCENT * limit) {
            return null;
        }
        return ProblemCode.CONNTRACK_FULL
                .of("this host's conntrack table is full")
                .because(
                        "%d of %d entries are in use, so the kernel drops new connections"
                                .formatted(entries, limit))
                .fix("raise the limit on this host, and save it in /etc/sysctl.d")
                .withCommand(
                        "sysctl -w net.netfilter.nf_conntrack_max="
                                + Math.min(2L * limit, Integer.MAX_VALUE));
    }
}
