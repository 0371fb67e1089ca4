// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The overlay addresses that this node has assigned. Immutable.
///
/// @param containers address by container name
/// @param host the node's own address; null while it has none
/// @param conflicts containers whose address another node keeps
public record AddressUse(
        SortedMap<String, IpAddress> containers,
        @Nullable IpAddress host,
        List<AddressPlan.Conflict> conflicts) {
    public static final AddressUse NONE = new AddressUse(new TreeMap<>(), null, List.of());

    public AddressUse {
        containers = Collections.unmodifiableSortedMap(new TreeMap<>(containers));
        conflicts = List.copyOf(conflicts);
    }

    public boolean hasConflict(Container container) {
        return !conflicts.isEmpty()
                && conflicts.stream().anyMatch(it -> it.container().equals(container.name()));
    }

    /// Whether this address is allocated under that name, and no other node keeps it.
    public boolean holds(String name, IpAddress address) {
        return address.equals(containers.get(name))
                && conflicts.stream().noneMatch(it -> it.container().equals(name));
    }

    /// How many addresses of `prefix` are in use.
    public long in(IpPrefix prefix) {
        long ours = host != null && prefix.contains(host) ? 1 : 0;
        return ours + containers.values().stream().filter(prefix::contains).count();
    }

    /// Describes a conflict to the user.
    public static Diagnosis describe(
            AddressPlan.Conflict conflict,
            Collection<Member> members,
            UnaryOperator<String> title) {
        Member winner =
                members.stream()
                        .filter(it -> it.id().equals(conflict.winner()))
                        .findFirst()
                        .orElse(null);
        // With the id, because two nodes may have the same name.
        String node =
                winner == null
                        ? conflict.winner().toString()
                        : winner.record().name() + " (" + winner.id() + ")";
        boolean dead = winner != null && winner.state() == MemberState.DEAD;
        return describe(conflict, title.apply(conflict.container()), node, dead);
    }

    static Diagnosis describe(
            AddressPlan.Conflict conflict, String container, String winner, boolean dead) {
        Diagnosis problem =
                ProblemCode.ADDRESS_CONFLICT.of(
                        "container " + container + " has an address conflict");
        if (dead) {
            return problem.because("node " + winner + ", which is dead, owns " + conflict.address())
                    .fix("give " + container + " another address in the same subnet")
                    .fix("release the dead node's addresses, on an admin")
                    .withCommand("warren forget " + conflict.winner());
        }
        return problem.because("node " + winner + " also uses " + conflict.address())
                .fix(
                        "detach "
                                + container
                                + ", and attach it again with the same subnet and access rule");
    }
}
