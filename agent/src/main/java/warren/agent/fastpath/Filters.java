// SPDX-License-Identifier: Apache-2.0
package warren.agent.fastpath;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.bpf.BpfProgram;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.tc.TrafficControl;

/// The qdiscs and tc filters of all links at one moment, and changes to Warren's filters.
public final class Filters {
    /// After other programs' filters: `tc` numbers them downwards from 49152.
    private static final int PRIORITY = 65_000;

    private static final String PROGRAMS = "wr_";

    private final TrafficControl tc;

    /// Links with a `clsact` or `ingress` qdisc.
    private final Set<Integer> withQdisc = new HashSet<>();

    /// Links whose `clsact` qdisc has no filter of another program.
    private final Set<Integer> unshared = new HashSet<>();

    private final Set<Integer> foreign = new HashSet<>();
    private final Set<Integer> foreignIngress = new HashSet<>();

    /// The ID of Warren's program, by link.
    private final Map<Integer, Integer> programs = new HashMap<>();

    Filters(TrafficControl tc) throws IOException {
        this.tc = tc;
        for (TrafficControl.Qdisc qdisc : tc.qdiscs()) {
            switch (qdisc.kind()) {
                case "noqueue", "noop" -> {}
                case "clsact" -> readFilters(qdisc.link(), true);
                case "ingress" -> readFilters(qdisc.link(), false);
                default -> foreign.add(qdisc.link());
            }
        }
    }

    private void readFilters(int link, boolean clsact) throws IOException {
        withQdisc.add(link);
        boolean shared = !clsact || !tc.egressFilters(link).isEmpty();
        for (TrafficControl.Filter filter : tc.ingressFilters(link)) {
            if (filter.priority() == PRIORITY && filter.name().startsWith(PROGRAMS)) {
                programs.put(link, filter.program());
            } else {
                shared = true;
                foreignIngress.add(link);
            }
        }
        (shared ? foreign : unshared).add(link);
    }

    /// Whether the link has another program's qdisc or filter, which the fast path would bypass.
    public boolean isForeign(int link) {
        return foreign.contains(link);
    }

    /// Whether another program's filter may take incoming packets before Warren's sees them.
    public boolean hasForeignIngress(int link) {
        return foreignIngress.contains(link);
    }

    /// Whether the link has a program of this agent or of an earlier one.
    public boolean isAttached(int link) {
        return programs.containsKey(link);
    }

    /// The links whose qdisc holds only a filter of Warren's.
    List<Integer> owned() {
        return programs.keySet().stream().filter(unshared::contains).toList();
    }

    /// Adds a qdisc with one program, unless the link already has a qdisc or is gone.
    static void addQdisc(TrafficControl tc, int link, BpfProgram program) throws IOException {
        try {
            tc.addClsact(link);
            tc.replaceFilter(link, PRIORITY, program);
        } catch (NetlinkException e) {
            if (e.errno() != Errno.EEXIST && e.errno() != Errno.ENODEV) {
                throw e;
            }
        }
    }

    /// Attaches exactly these programs, by link. Call it once.
    void set(Map<Integer, BpfProgram> wanted) throws IOException {
        Set<Integer> links = new HashSet<>(programs.keySet());
        links.addAll(wanted.keySet());
        for (int link : links) {
            try {
                set(link, wanted.get(link));
            } catch (NetlinkException e) {
                if (e.errno() != Errno.ENODEV) { // its container has just exited
                    throw e;
                }
            }
        }
    }

    private void set(int link, @Nullable BpfProgram program) throws IOException {
        if (program == null) {
            if (unshared.contains(link)) {
                tc.deleteClsact(link);
            } else {
                tc.deleteFilter(link, PRIORITY);
            }
        } else if (programs.getOrDefault(link, 0) != program.id()) {
            if (!withQdisc.contains(link)) {
                tc.addClsact(link);
            }
            tc.replaceFilter(link, PRIORITY, program);
        }
    }
}
