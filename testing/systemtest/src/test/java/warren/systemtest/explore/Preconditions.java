// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;

/// Decides which steps make sense next. The generator, the reducer and replays all obey it, which
/// guarantees that every pair of nodes has a supported path while no fault is active.
record Preconditions(World world) {
    private static final int MAX_NODES = 8;

    /// Leaves out each step that the steps before it do not permit.
    static List<Step> prune(Release tested, List<Step> steps) {
        World world = new World(tested, List.of());
        for (Step step : steps) {
            if (new Preconditions(world).permit(step)) {
                world = world.after(step);
            }
        }
        return world.history();
    }

    boolean permit(Step step) {
        return switch (step.verb()) {
            case NODE -> permitNode(step);
            case CHECK -> !world.nodes().isEmpty();
            case REPAIR -> world.has(step.node(), step.fault());
            case LEAVE -> world.isEvicted(step.node());
            default -> isOperable(step.node()) && permitOn(world.node(step.node()), step);
        };
    }

    private boolean permitNode(Step step) {
        Node node = world.after(step).node(step.node());
        if (!isUnused(node.name())
                || !world.isFaultless()
                || count(Step.Verb.NODE) == MAX_NODES
                || (node.isEphemeral() && !canBeEphemeral(node))
                || (node.isEntryPoint() && !canBeEntryPoint(node))) {
            return false;
        }
        boolean tested = node.release().equals(world.tested());
        return world.nodes().isEmpty()
                ? node.isPublic() && tested
                : node.usesUdp() || founder().isEntryPoint();
    }

    private boolean permitOn(Node node, Step step) {
        return switch (step.verb()) {
            case ATTACH -> canAllocate(step) && permitContainer(node, Workload.of(step));
            case ADD_DEVICE ->
                    canAllocate(step)
                            && node.isPublic()
                            && !node.displacesDevices()
                            && world.isFaultless();
            case DETACH -> hosts(node, step.subject(), false);
            case REMOVE_DEVICE -> hosts(node, step.subject(), true);
            case TRUST -> node.isPublic() && !world.trusts(node.name());
            case DISTRUST -> world.trusts(node.name());
            // A node that misses more than three rotations is locked out by design.
            case ROTATE_SECRET -> count(Step.Verb.ROTATE_SECRET) < 3;
            case UPGRADE -> !node.release().equals(world.tested());
            case SET -> step.options().size() == 1 && permitSetting(node, step);
            case EVICT ->
                    isSettled()
                            && world.nodes().size() > 2
                            && world.exists(step.subject())
                            && !List.of(node.name(), founder().name()).contains(step.subject());
            case INJECT -> !world.has(node.name(), step.fault()) && permitFault(node, step);
            default -> true;
        };
    }

    /// The replicas of a service are on different nodes, and on the same networks.
    private boolean permitContainer(Node node, Workload container) {
        String service = container.service();
        return (!container.needsCni() || node.release().equals(Release.CURRENT))
                && !(container.limitsPorts() && container.allow().isEmpty())
                && (service.isEmpty() || (isUnused(service) && !service.equals(container.name())))
                && world.replicas(service).stream()
                        .allMatch(
                                it ->
                                        !it.node().equals(node.name())
                                                && it.networks().equals(container.networks()));
    }

    private boolean permitSetting(Node node, Step step) {
        String key = step.options().keySet().iterator().next();
        Node changed = node.with(step.options());
        if (changed.setting(key).equals(node.setting(key))) {
            return false;
        }
        return !changed.collision().isEmpty()
                || switch (key) {
                    case "port" ->
                            isSettled()
                                    && !(changed.displacesDevices()
                                            && world.isGateway(node.name()));
                    case "device-port" -> isSettled() && !world.isGateway(node.name());
                    case "websocket" ->
                            isSettled()
                                    && (changed.isEntryPoint()
                                            ? canBeEntryPoint(changed)
                                            : !node.equals(founder()));
                    case "relay" -> !node.equals(founder());
                    case "transport" ->
                            isSettled() && founder().isEntryPoint() && !node.isEntryPoint();
                    default -> true;
                };
    }

    private boolean permitFault(Node node, Step step) {
        String peer = step.option("peer", "");
        String container = step.option("container", "");
        // The model assumes that all members know each other's addresses and entry points.
        if (world.recently(Step.Verb.NODE)
                || world.recently(Step.Verb.SET)
                || world.recently(Step.Verb.EVICT)
                || peer.equals(node.name())
                || !(peer.isEmpty() || world.exists(peer))) {
            return false;
        }
        return switch (step.fault()) {
            case DROP_VXLAN_PORT, TAKE_VXLAN_PORT -> world.trusts(node.name());
            case DROP_DEVICE_PORT, TAKE_DEVICE_PORT -> world.isGateway(node.name());
            case DELAY -> step.delay().isPositive() && world.longestRoundTrip().isZero();
            case TAKE_HTTPS_PORT -> node.isEntryPoint();
            case DROP_HTTPS, FREEZE_WEBSOCKET, KILL_WEBSOCKET ->
                    node.isEntryPoint() || !node.usesUdp();
            case TAKE_RELAY_PORT, FREEZE_RELAY, KILL_RELAY -> node.isPublic();
            case DROP_LARGE -> node.usesUdp() && step.options().containsKey("above");
            case DROP_UDP,
                    DROP_TUNNEL_PORT,
                    DROP_RELAY_PORT,
                    DROP_WIREGUARD,
                    DROP_HANDSHAKES,
                    HEAVY_LOSS ->
                    node.usesUdp();
            default ->
                    !step.fault().isInContainer()
                            || (hosts(node, container, false)
                                    && world.workload(container).networks().size() == 1);
        };
    }

    /// Commands may be refused on a broken host, and a reboot would end some of its faults.
    private boolean isOperable(String node) {
        return world.exists(node)
                && !world.isEvicted(node)
                && world.faultsOn(node).stream()
                        .allMatch(
                                it ->
                                        it.fault().group == FaultKind.Group.FILTER
                                                || it.injects(FaultKind.DELAY));
    }

    /// Both sides of a partition could claim the same part of an isolated network.
    private boolean canAllocate(Step step) {
        return isUnused(step.subject())
                && (world.isFaultless() || Workload.of(step).networks().equals(List.of("default")));
    }

    /// `warren init` has no such option, so the first node is permanent.
    private boolean canBeEphemeral(Node node) {
        return !world.nodes().isEmpty() && node.release().equals(world.tested());
    }

    private boolean canBeEntryPoint(Node node) {
        return node.isPublic()
                && node.usesUdp()
                && node.setting("websocket").equals("443")
                && node.release().equals(world.tested());
    }

    private boolean hosts(Node node, String name, boolean device) {
        return world.workloads().stream()
                .anyMatch(
                        it ->
                                it.name().equals(name)
                                        && it.node().equals(node.name())
                                        && it.isDevice() == device
                                        && !world.isRemoved(it));
    }

    private boolean isUnused(String name) {
        return world.history().stream()
                .noneMatch(it -> it.node().equals(name) || it.subject().equals(name));
    }

    private boolean isSettled() {
        return world.recent().isEmpty();
    }

    private long count(Step.Verb verb) {
        return world.history().stream().filter(it -> it.verb() == verb).count();
    }

    private Node founder() {
        return world.nodes().getFirst();
    }
}
