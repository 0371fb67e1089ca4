// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.device.Device;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ClientNames;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Derives the [Admissions] from the map and the grants, and keeps granted addresses from other
/// names. Confined to the reconcile loop, except for [#inForce] and [#isInReach].
///
/// The ruleset must follow a map before the tunnel does. A grant is then cancelled before another
/// node can use its address, and a quarantine starts before packets can reach a returning holder.
public final class AccessControl {
    private static final String HELD = "grants-held";

    final IssuedGrants issued;
    final HeldGrants held;

    /// The map that the tunnel has; null while that is unknown.
    private @Nullable NetworkMap routed;

    /// The map for which the ruleset is loaded; null before the first pass.
    private @Nullable NetworkMap loaded;

    private volatile Admissions inForce = Admissions.NONE;
    private int loads;

    private @Nullable LocalClients local;

    /// The arguments of [Admissions#of], without the parts of the map that it does not read.
    private record Inputs(
            List<Restricted> restricted,
            List<NamedAddress> local,
            Map<NodeId, Set<NamedAddress>> remote,
            List<IpAddress> quarantined,
            List<IpAddress> openToAdmins) {}

    private record Plan(Inputs inputs, RecordedServices services, Admissions result) {}

    /// The last result of [#plan], which every pass and every change of any name asks for.
    private @Nullable Plan lastPlan;

    public AccessControl(
            StateDirectory state, RuntimeBackup backup, NodeId self, RandomGenerator random)
            throws IOException {
        GrantsFile file = new GrantsFile(self);
        backup.protect(
                state,
                NodeFiles.GRANTS,
                file::parse,
                "first make sure that the agents of all nodes with access rules run");
        this.issued = new IssuedGrants(file.in(state, NodeFiles.GRANTS), random);
        this.held = new HeldGrants(file.in(backup.directory(), HELD));
    }

    /// What the ruleset for this map has to admit. Changes no grant.
    public Admissions plan(NetworkMap map, ServiceDirectory services) {
        OverlayNetwork overlay = map.cluster().network();
        LocalClients here = localClients(map);
        Map<NodeId, Set<NamedAddress>> remote =
                held.select(
                        (issuer, grant) ->
                                here.listed().contains(Client.of(grant, overlay))
                                        && issuer.equals(map.owner(grant.address()))
                                        && map.member(issuer) != null
                                        && !here.addresses().contains(grant.address()));
        Map<NodeId, Set<NamedAddress>> stale = stale(map);
        List<IpAddress> quarantined =
                addresses(stale).stream().filter(here.addresses()::contains).toList();
        Set<IpAddress> closed = addresses(ofAdmins(map, stale));
        List<IpAddress> openToAdmins =
                quarantined.stream().filter(it -> !closed.contains(it)).toList();
        var inputs =
                new Inputs(here.restricted(), here.admitted(), remote, quarantined, openToAdmins);
        if (lastPlan == null
                || !lastPlan.inputs.equals(inputs)
                || !lastPlan.services.agreesWith(services)) {
            var recorded = new RecordedServices(services);
            lastPlan =
                    new Plan(
                            inputs,
                            recorded,
                            Admissions.of(
                                    overlay,
                                    inputs.restricted,
                                    recorded,
                                    inputs.local,
                                    remote,
                                    quarantined,
                                    openToAdmins));
        }
        return lastPlan.result;
    }

    LocalClients localClients(NetworkMap map) {
        if (local == null || !local.isCurrent(map)) {
            local = new LocalClients(map);
        }
        return local;
    }

    /// Cancels the held grants that a plan omits. They stay cancelled even if their address returns
    /// to their issuer before the ruleset can be loaded.
    public void cancelGrantsOutside(Admissions admissions) {
        held.retain(admissions.grants());
    }

    /// Notes that the ruleset has the result of [#plan], and gives the cancelled grants back.
    public void loaded(Admissions admissions, NetworkMap map) throws IOException {
        Predicate<NodeId> gone =
                id -> state(map, id) == MemberState.LEFT && routed != null && !isListed(routed, id);
        Predicate<NodeId> unknown = id -> map.member(id) == null;
        held.commit(gone.or(unknown));
        issued.discard(gone, unknown);
        inForce = admissions;
        loaded = map;
        loads++;
    }

    /// Changes with each call of [#loaded], and so after each change of the members or containers.
    int loads() {
        return loads;
    }

    public Admissions inForce() {
        return inForce;
    }

    /// Whether the ruleset lets a device send to an address on any port. Thread-safe.
    public boolean isInReach(Device device, IpAddress address) {
        AccessRule reach = device.reach();
        return reach == null || !inForce.admitting(device.address(), reach, address).isEmpty();
    }

    public NetworkMap loadedMap() {
        return Objects.requireNonNull(loaded);
    }

    /// @param map the map that the tunnel now has; null while that is unknown
    public void setRouted(@Nullable NetworkMap map) {
        routed = map;
    }

    /// Whether the next plan lifts a quarantine, because the tunnel no longer reaches the node that
    /// holds the stale grant.
    public boolean mayEndQuarantine() {
        List<IpAddress> closed = new ArrayList<>(inForce.filters().quarantined());
        if (closed.isEmpty()) {
            return false;
        }
        Map<NodeId, Set<NamedAddress>> stale = stale(loadedMap());
        closed.removeAll(inForce.openToAdmins());
        return !addresses(stale).containsAll(inForce.openToAdmins())
                || !addresses(ofAdmins(loadedMap(), stale)).containsAll(closed);
    }

    boolean isRouted() {
        return routed != null;
    }

    /// Takes the grants whose addresses the tunnel accepts only from their issuer.
    ///
    /// @return whether the next [#plan] differs
    boolean accept(NodeId issuer, GrantMessage.Granted response) {
        NetworkMap tunnel = routed;
        return held.session(issuer)
                .granted(response, it -> tunnel != null && issuer.equals(tunnel.owner(it)));
    }

    /// The grants whose address no longer has their name in this map.
    Map<NodeId, Set<NamedAddress>> stale(NetworkMap map) {
        return issued.isEmpty() ? Map.of() : stale(map, localClients(map).names());
    }

    /// See [IssuedGrants#stale]. Only holders that this node's packets may reach count.
    Map<NodeId, Set<NamedAddress>> stale(NetworkMap map, Set<NamedAddress> names) {
        return issued.stale(
                names,
                id ->
                        isListed(map, id)
                                || (routed == null
                                        ? map.member(id) != null
                                        : isListed(routed, id)));
    }

    private static Map<NodeId, Set<NamedAddress>> ofAdmins(
            NetworkMap map, Map<NodeId, Set<NamedAddress>> grants) {
        Map<NodeId, Set<NamedAddress>> rest = new TreeMap<>(grants);
        rest.keySet().removeIf(map::isOtherWorker);
        return rest;
    }

    private static MemberState state(NetworkMap map, NodeId id) {
        Member member = map.member(id);
        return member == null ? MemberState.FORGOTTEN : member.state();
    }

    private static boolean isListed(NetworkMap map, NodeId id) {
        return state(map, id).isListed();
    }

    /// The addresses that other nodes admit, which are not assigned automatically.
    public Set<IpAddress> granted(NetworkMap map) {
        return addresses(stale(map, Set.of()));
    }

    private static Set<IpAddress> addresses(Map<NodeId, Set<NamedAddress>> grants) {
        return grants.values().stream()
                .flatMap(Set::stream)
                .map(NamedAddress::address)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Why a container should not get a free address, at which it would be quarantined; null if it
    /// may.
    ///
    /// @param names null if they are unknown
    public @Nullable Diagnosis obstacle(
            NetworkMap map, IpAddress address, @Nullable ContainerNames names) {
        if (localClients(map).addresses().contains(address)) {
            return null;
        }
        List<String> own = names == null ? List.of() : ClientNames.of(names);
        for (var holder : ofAdmins(map, stale(map, Set.of())).entrySet()) {
            for (NamedAddress grant : holder.getValue()) {
                if (grant.address().equals(address) && !own.contains(grant.name())) {
                    return AccessFindings.stillGranted(grant, map.name(holder.getKey()));
                }
            }
        }
        return null;
    }
}
