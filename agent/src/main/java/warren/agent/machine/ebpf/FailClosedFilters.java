// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.ebpf.Filters.Slot;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.bpf.BpfProgram;

/// The tc filters that stop traffic on Warren's links while the nftables ruleset is missing. They
/// outlive the agent, and run while the [Marker] link [NodeNetwork#FAIL_CLOSED_LINK] exists.
/// Confined to the reconcile loop.
public final class FailClosedFilters implements AutoCloseable {
    private static final Marker MARKER = new Marker(NodeNetwork.FAIL_CLOSED_LINK, "wxsafe");

    private final Programs programs;
    private final Map<Slot, BpfProgram> slots;

    private FailClosedFilters(Programs programs) {
        this.programs = programs;
        this.slots =
                Map.of(
                        Slot.FAIL_CLOSED_INGRESS, programs.object().program("wr_ingress"),
                        Slot.FAIL_CLOSED_EGRESS, programs.object().program("wr_egress"));
    }

    /// Loads the programs, without attaching them.
    ///
    /// @throws IOException if the kernel lacks a feature, or this process a privilege
    public static FailClosedFilters load() throws IOException {
        return new FailClosedFilters(Programs.load("fail_closed"));
    }

    /// @param quiet tests a link's index for whether its filters are still as in `earlier`
    public Filters present(@Nullable Filters earlier, IntPredicate quiet) throws IOException {
        return new Filters(programs.tc(), earlier, quiet);
    }

    /// Makes the egress filters pass or drop the packets that the ruleset has not marked.
    public void setEgressOpen(boolean open) throws IOException {
        programs.object()
                .map("egress_open")
                .put(Marker.ONLY_KEY, FastPath.littleEndian(4).putInt(open ? 1 : 0).array());
    }

    /// Attaches the filters to these links, or replaces those of an earlier agent. A link that
    /// fails does not keep the others from getting their filters.
    ///
    /// @return why packets may bypass a filter; null if they cannot
    public @Nullable String attach(Filters present, Collection<Integer> links) throws IOException {
        MARKER.turnOn(programs.object(), programs.links());
        String obstacle = null;
        for (int link : links) {
            if (present.isShared(link)) {
                obstacle = "another program has a tc filter on one of Warren's links";
            }
            try {
                for (Map.Entry<Slot, BpfProgram> slot : slots.entrySet()) {
                    present.attach(link, slot.getKey(), slot.getValue());
                }
            } catch (IOException e) {
                obstacle = String.valueOf(e.getMessage());
            }
        }
        return obstacle;
    }

    /// Attaches only the egress filter, to a link that belongs to another program.
    public void attachEgress(Filters present, int link) throws IOException {
        present.attach(link, Slot.FAIL_CLOSED_EGRESS, programs.object().program("wr_egress"));
    }

    /// Turns the filters off, and removes all of Warren's filters.
    public static void remove() throws IOException {
        MARKER.delete();
        Filters.updateIfSupported(Filters::detachAll);
    }

    /// Like [#attach] for one link that has no qdisc yet, but reads nothing from the kernel.
    public void attachToNew(int link) throws IOException {
        programs.tc().addClsact(link);
        for (Map.Entry<Slot, BpfProgram> slot : slots.entrySet()) {
            slot.getKey().replace(programs.tc(), link, slot.getValue());
        }
    }

    @Override
    public void close() {
        programs.close();
    }
}
