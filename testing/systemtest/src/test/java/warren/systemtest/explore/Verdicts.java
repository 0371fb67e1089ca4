// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import warren.control.Attempt.Outcome;

/// Decides which outcomes of `why` describe a connection that was observed. The traffic decides
/// whether the connection works, and the model only decides between the causes of a failure. Pure.
record Verdicts(World world) {
    Set<Outcome> describing(Flow flow, Port port, Observation seen) {
        return switch (seen) {
            case TRANSFERRED -> Set.of(Outcome.CONNECTED);
            case STALLED -> Set.of(Outcome.STALLS);
            case REFUSED ->
                    port == Port.CLOSED || port == Port.LOCALHOST
                            ? withoutListener(flow, port)
                            : obstacles(flow, port);
            case UNREACHABLE -> obstacles(flow, port);
        };
    }

    private Set<Outcome> withoutListener(Flow flow, Port port) {
        Set<Outcome> outcomes =
                EnumSet.of(port == Port.CLOSED ? Outcome.NOTHING_LISTENS : Outcome.LOCALHOST_ONLY);
        if (!canEnter(flow.to()) || !agentsTalk(flow)) { // the listeners are unknown
            outcomes.add(Outcome.NOTHING_LISTENS);
        }
        return outcomes;
    }

    /// If several obstacles exist, `why` may name any of them.
    private Set<Outcome> obstacles(Flow flow, Port port) {
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        boolean unconfirmed = !agentsTalk(flow);
        if (!flow.sharesNetwork()) {
            outcomes.add(Outcome.ISOLATED);
        } else if (Policy.ruleRefuses(flow, port)
                || (unconfirmed && !flow.to().allow().isEmpty())) {
            outcomes.add(Outcome.REFUSED_BY_RULE);
        }
        if (outcomes.isEmpty() || !agentsTalk(flow) || !new Connectivity(world).supports(flow)) {
            outcomes.add(Outcome.NO_PATH);
        }
        return outcomes;
    }

    /// The exception that excuses an outcome which does not describe the traffic.
    Optional<Exemption> exemption(Flow flow, Port port, Observation seen, Outcome said) {
        if (isUntestable(flow, port, seen, said)) {
            return Optional.of(Exemption.UNTESTABLE);
        }
        Connectivity paths = new Connectivity(world);
        if (seen == Observation.TRANSFERRED) {
            return Optional.of(Exemption.SMALL_MTU)
                    .filter(_ -> said == Outcome.STALLS && paths.isTooSmallForIpv6(flow));
        }
        if (flow.from().isDevice() && !paths.isAttached(flow.from())) {
            return Optional.of(Exemption.DEVICE_SILENT);
        }
        Workload target = flow.to();
        boolean untestable =
                !canEnter(flow.from())
                        && target.isDevice()
                        && !paths.isAttached(target)
                        && !target.networks().contains("default");
        return Optional.of(Exemption.DEVICE_ISOLATED).filter(_ -> untestable);
    }

    /// Whether no agent can send the deciding packet, and none can report the rule or the sockets.
    private boolean isUntestable(Flow flow, Port port, Observation seen, Outcome said) {
        Workload from = flow.from();
        boolean hasRule = !flow.to().allow().isEmpty();
        boolean byGateway = from.isDevice() && !hasRule && from.networks().contains("default");
        boolean tried = byGateway || (canEnter(from) && !(hasRule && port == Port.NONE));
        boolean assumesListener =
                !canEnter(flow.to())
                        && seen == Observation.REFUSED
                        && (said == Outcome.CONNECTED
                                || (said == Outcome.STALLS && !world.isFaultless()));
        return !tried && (assumesListener || (said == Outcome.UNKNOWN && !agentsTalk(flow)));
    }

    /// Whether a workload's agent can connect from its namespace, and list its listeners.
    boolean canEnter(Workload workload) {
        return !workload.isDevice();
    }

    boolean agentsTalk(String one, String other) {
        return world.agentRuns(one)
                && world.agentRuns(other)
                && new Connectivity(world).connects(one, other);
    }

    private boolean agentsTalk(Flow flow) {
        return agentsTalk(flow.from().node(), flow.to().node());
    }
}
