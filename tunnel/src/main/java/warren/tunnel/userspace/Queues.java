// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import org.jspecify.annotations.Nullable;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;

/// Decides how many queues a tunnel has, each with a thread for each direction. No state.
///
/// Half the processors encrypt. The other half is for the host: its network stack, its containers,
/// and the opposite direction. With few processors, one thread for each direction with large
/// batches uses them best; with one or two, a single thread serves both directions, see
/// [SharedLoop].
///
/// Lanes share a session's counter. If one lane is preempted while the others send more than 8128
/// packets, its counters fall behind the receiver's replay window. The receiver then drops that
/// lane's batch, which has at most 128 packets.
public final class Queues {
    private static final System.Logger LOG = System.getLogger(Queues.class.getName());

    /// Developer knob, unstable: the number of queues, or `shared` for one queue with one thread.
    public static final String VARIABLE = "WARREN_QUEUES";

    private static final String SHARED = "shared";

    /// With more processors than this, each direction has a thread of its own.
    private static final int SHARED_PROCESSORS_MAX = 2;

    /// With fewer processors than this, there is one queue.
    private static final int PROCESSORS_MIN = 4;

    /// More queues than this would cost memory and gain little: the datagrams of one peer all
    /// arrive in one queue anyway.
    private static final int USUAL_MAX = 8;

    private static final int MAX = 32;

    private Queues() {}

    /// @param setting the value of [#VARIABLE]; null for none
    /// @param processors that the host lets us use
    /// @throws IllegalArgumentException if the setting is neither `shared` nor from 1 to 32
    public static int wanted(@Nullable String setting, int processors) {
        if (setting == null) {
            return processors < PROCESSORS_MIN ? 1 : Math.min(USUAL_MAX, processors / 2);
        }
        if (setting.equals(SHARED)) {
            return 1;
        }
        if (!setting.matches("[1-9][0-9]?") || Integer.parseInt(setting) > MAX) {
            throw new IllegalArgumentException(
                    VARIABLE + "=" + setting + ": not " + SHARED + " or a number from 1 to " + MAX);
        }
        return Integer.parseInt(setting);
    }

    /// Whether one thread serves both directions.
    public static boolean areShared(@Nullable String setting, int processors) {
        return setting == null ? processors <= SHARED_PROCESSORS_MAX : setting.equals(SHARED);
    }

    /// Creates the interface with `queues` queues, or with one if the kernel refuses so many.
    public static Tun open(String name, Offloads offloads, int queues) throws ErrnoException {
        if (queues == 1) {
            return offloads.open(name);
        }
        try {
            return Tun.openQueues(name, offloads.needHeader(), queues);
        } catch (ErrnoException e) {
            Tun one = offloads.open(name); // if this fails too, its exception says why
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Multi-queue disabled: wanted={0} reason={1}",
                    Integer.toString(queues),
                    e.getMessage());
            return one;
        }
    }
}
