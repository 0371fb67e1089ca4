// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.AddressUse;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Containers;
import warren.agent.machine.device.Device;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.membership.map.LiveMap;
import warren.agent.naming.names.Names;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.linux.route.Link;
import warren.net.IpAddress;

/// Keeps the map's containers and addresses current, and applies the map's MTU to the containers.
/// Confined to the reconcile loop, except for [#setNames].
public final class ContainerStep {
    private static final Logger LOG = System.getLogger(ContainerStep.class.getName());

    private final Containers containers;
    private final LiveMap map;
    private final Names names;
    private final Ipv6Watch ipv6;
    private List<AddressPlan.Conflict> conflicts = List.of();
    private int mtu;

    public ContainerStep(Containers containers, LiveMap map, Names names, Ipv6Watch ipv6) {
        this.ipv6 = ipv6;
        this.containers = containers;
        this.map = map;
        this.names = names;
        publish();
        names.publisher().restore();
    }

    public Containers containers() {
        return containers;
    }

    ServiceDirectory services() {
        return names;
    }

    public void publish() {
        AddressUse use =
                new AddressUse(containers.allocations(), containers.hostAddress(), conflicts);
        map.update(local -> local.withContainers(containers.all()).withAddresses(use));
    }

    /// Publishes new DNS names at once, even during a pass, and returns whether any has changed.
    public boolean setNames(Map<String, ContainerNames> next) {
        boolean changed = containers.setNames(next);
        if (changed) {
            map.update(local -> local.withContainers(containers.all()));
            names.publisher().publish();
        }
        return changed;
    }

    /// Keeps the published names current between passes. Call it at least every second.
    void pollNames(long nowNanos) {
        names.publisher().setIpv4Only(ipv6.poll(map.get().local().containers(), nowNanos));
        names.poll();
    }

    boolean hasData() {
        return names.publisher().hasData();
    }

    void serveDns() {
        publish();
        names.serve();
    }

    /// See [Containers#settle].
    ///
    /// @return whether this node's own address or its address conflicts have changed
    boolean settle(long nowNanos, List<Diagnosis> found) throws IOException {
        AddressUse before = map.get().local().addresses();
        List<Member> members = map.get().view().members();
        conflicts = containers.settle(members, nowNanos);
        conflicts.stream()
                .filter(it -> !Device.isAllocation(it.container())) // see GatewayStep
                .forEach(it -> found.add(AddressUse.describe(it, members, containers::titled)));
        for (IpAddress address : containers.unpublished()) {
            found.add(unpublished(address));
        }
        publish();
        return !conflicts.equals(before.conflicts())
                || !Objects.equals(containers.hostAddress(), before.host());
    }

    /// Containers may send what the widest path takes; routes limit the others.
    void resize(int next) {
        if (next != mtu) {
            LOG.log(Level.INFO, "mtu chosen mtu={0}", next);
            containers.resize(next);
            mtu = next;
        }
    }

    /// See [Containers#sweep].
    void sweep(Snapshot snapshot, List<Diagnosis> found) {
        try {
            containers.sweep(snapshot.links().stream().map(Link::name).toList(), mtu);
        } catch (IOException e) { // a full disk must not keep the routes from being set
            found.add(ReconcileStatus.failure(e));
        }
        publish();
    }

    static Diagnosis unpublished(IpAddress address) {
        return ProblemCode.RECORD_FULL
                .of("no other node can reach " + address)
                .because("the address does not fit this node's record")
                .fix("detach some containers from this node");
    }
}
