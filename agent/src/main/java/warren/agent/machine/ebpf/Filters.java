// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.linux.bpf.BpfProgram;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.tc.TrafficControl;
import warren.linux.tc.TrafficControl.Direction;

/// The qdiscs and tc filters of all links at one moment, kept up to date with the changes to
/// Warren's filters that are made through this object.
public final class Filters {
    /// The places of Warren's filters. They follow other programs' filters, because by default `tc`
    /// gives a new filter the priority 49152, or puts it ahead of the existing ones.
    enum Slot {
        FAST_PATH(Direction.INGRESS, 65_000),
        FAIL_CLOSED_INGRESS(Direction.INGRESS, 65_001),
        FAIL_CLOSED_EGRESS(Direction.EGRESS, 65_001);

        private final Direction direction;
        private final int priority;

        Slot(Direction direction, int priority) {
            this.direction = direction;
            this.priority = priority;
        }

        void replace(TrafficControl tc, int link, BpfProgram program) throws IOException {
            tc.replaceFilter(link, direction, priority, program);
        }

        /// Null for another program's filter.
        private static @Nullable Slot of(Direction direction, TrafficControl.Filter filter) {
            for (Slot slot : values()) {
                if (slot.direction == direction
                        && slot.priority == filter.priority()
                        && filter.name().startsWith("wr_")) {
                    return slot;
                }
            }
            return null;
        }
    }

    /// A change of filters.
    interface Update {
        void apply(Filters present) throws IOException;
    }

    private record Place(int link, Slot slot) {}

    private final TrafficControl tc;

    /// Links with a `clsact` or `ingress` qdisc.
    private final Set<Integer> withQdisc = new HashSet<>();

    /// Links with another program's root qdisc.
    private final Set<Integer> foreignRoot = new HashSet<>();

    private final Set<Integer> foreignIngress = new HashSet<>();
    private final Set<Integer> foreignEgress = new HashSet<>();

    /// Links with an `ingress` qdisc, which Warren never adds.
    private final Set<Integer> ingressOnly = new HashSet<>();

    /// The IDs of Warren's programs.
    private final Map<Place, Integer> programs = new HashMap<>();

    Filters(TrafficControl tc) throws IOException {
        this(tc, null, _ -> false);
    }

    /// @param quiet tests a link's index for whether its filters are still as in `earlier`
    Filters(TrafficControl tc, @Nullable Filters earlier, IntPredicate quiet) throws IOException {
        this.tc = tc;
        for (TrafficControl.Qdisc qdisc : tc.qdiscs()) {
            int link = qdisc.link();
            switch (qdisc.kind()) {
                case "noqueue", "noop" -> {}
                case "clsact" -> {
                    if (earlier != null
                            && quiet.test(link)
                            && earlier.hasQdisc(link)
                            && !earlier.isShared(link)) {
                        copy(link, earlier);
                    } else {
                        read(link, Direction.INGRESS, foreignIngress);
                        read(link, Direction.EGRESS, foreignEgress);
                    }
                }
                case "ingress" -> {
                    read(link, Direction.INGRESS, foreignIngress);
                    ingressOnly.add(link);
                }
                default -> foreignRoot.add(link);
            }
        }
    }

    /// Does nothing if the kernel has no traffic control.
    static void updateIfSupported(Update update) throws IOException {
        try (TrafficControl tc = TrafficControl.open()) {
            update.apply(new Filters(tc));
        } catch (NetlinkException e) {
            if (e.errno() != Errno.EOPNOTSUPP) {
                throw e;
            }
        }
    }

    private void copy(int link, Filters earlier) {
        withQdisc.add(link);
        for (Slot slot : Slot.values()) {
            Place place = new Place(link, slot);
            Integer program = earlier.programs.get(place);
            if (program != null) {
                programs.put(place, program);
            }
        }
    }

    private void read(int link, Direction direction, Set<Integer> foreign) throws IOException {
        withQdisc.add(link);
        for (TrafficControl.Filter filter : tc.filters(link, direction)) {
            Slot slot = Slot.of(direction, filter);
            if (slot == null) {
                foreign.add(link);
            } else {
                programs.put(new Place(link, slot), filter.program());
            }
        }
    }

    /// Whether the link has another program's qdisc or filter, which the fast path would bypass.
    public boolean isForeign(int link) {
        return foreignRoot.contains(link) || isShared(link);
    }

    /// Whether another program has added the qdisc for the link's filters, or one of its filters.
    boolean isShared(int link) {
        return ingressOnly.contains(link)
                || foreignIngress.contains(link)
                || foreignEgress.contains(link);
    }

    /// Whether another program's filter may take incoming packets before Warren's sees them.
    public boolean hasForeignIngress(int link) {
        return foreignIngress.contains(link);
    }

    /// Whether the link has a qdisc for filters.
    public boolean hasQdisc(int link) {
        return withQdisc.contains(link);
    }

    /// The links that have a program of the fast path, and no filter of another program.
    List<Integer> owned() {
        return withFastPath().stream().filter(link -> !isShared(link)).toList();
    }

    private List<Integer> withFastPath() {
        return programs.keySet().stream()
                .filter(it -> it.slot == Slot.FAST_PATH)
                .map(Place::link)
                .toList();
    }

    /// Attaches exactly these programs of the fast path,  by link.
    void setFastPath(Map<Integer, BpfProgram> wanted) throws IOException {
        for (Map.Entry<Integer, BpfProgram> each : wanted.entrySet()) {
            attach(each.getKey(), Slot.FAST_PATH, each.getValue());
        }
        for (int link : withFastPath()) {
            if (!wanted.containsKey(link)) {
                detach(new Place(link, Slot.FAST_PATH));
            }
        }
    }

    /// Removes all of Warren's filters.
    void detachAll() throws IOException {
        for (Place place : List.copyOf(programs.keySet())) {
            detach(place);
        }
    }

    /// Adds or replaces a filter. Skips a link that is gone, and the egress filter of a link with
    /// an `ingress` qdisc.
    void attach(int link, Slot slot, BpfProgram program) throws IOException {
        if (programs.getOrDefault(new Place(link, slot), 0) == program.id()
                || (slot.direction == Direction.EGRESS && ingressOnly.contains(link))) {
            return;
        }
        try {
            if (withQdisc.add(link)) {
                tc.addClsact(link);
            }
            slot.replace(tc, link, program);
            programs.put(new Place(link, slot), program.id());
        } catch (NetlinkException e) {
            throwUnlessGone(e);
        }
    }

    /// Deletes the qdisc with its last filter.
    private void detach(Place place) throws IOException {
        programs.remove(place);
        boolean hasOthers =
                Stream.of(Slot.values())
                        .anyMatch(it -> programs.containsKey(new Place(place.link, it)));
        try {
            if (hasOthers || isShared(place.link)) {
                tc.deleteFilter(place.link, place.slot.direction, place.slot.priority);
            } else {
                tc.deleteClsact(place.link);
            }
        } catch (NetlinkException e) {
            throwUnlessGone(e);
        }
    }

    private static void throwUnlessGone(NetlinkException e) throws NetlinkException {
        if (e.errno() != Errno.ENODEV) { // its container has just exited
            throw e;
        }
    }
}
