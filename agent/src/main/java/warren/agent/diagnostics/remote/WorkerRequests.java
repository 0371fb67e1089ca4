// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// Applies [WorkerPolicy] to diagnostic requests: a worker learns only about its own paths and its
/// own networks. Pure.
public record WorkerRequests(NetworkMap map, NodeRecord sender) {
    /// The part of a request to answer; null if there is none.
    public @Nullable Request<?> confine(Request<?> request) {
        return switch (request) {
            case Request.Rules(var addresses) when sender.isWorker() ->
                    new Request.Rules(addresses.stream().filter(this::isVisible).toList());
            case Request<?> _ -> isAllowed(request) ? request : null;
        };
    }

    private boolean isAllowed(Request<?> request) {
        return switch (request) {
            case Request.Echo _ -> WorkerPolicy.accepts(sender, WorkerPolicy.Input.PROBE);
            case Request.Ping(var node) -> WorkerPolicy.mayAskAbout(sender, node);
            case Request.Side(var node, var target, var _) ->
                    WorkerPolicy.mayAskAbout(sender, node) && (target == null || isVisible(target));
            case Request.Access it -> isOwnConnection(it);
            case Request.Why _, Request.Knock _ ->
                    WorkerPolicy.accepts(sender, WorkerPolicy.Input.CONNECTION_TEST);
            case Request.Paths _,
                    Request.Rules _,
                    Request.Locate _,
                    Request.Invitations _,
                    Request.Traffic _,
                    Request.Confirmation _ ->
                    WorkerPolicy.accepts(sender, WorkerPolicy.Input.INVENTORY);
        };
    }

    private boolean isOwnConnection(Request.Access request) {
        var client = request.container() == null ? request.node() : map.owner(request.container());
        boolean toNode = !request.target().isV4() && map.ipv4(request.target()) == null;
        return WorkerPolicy.mayAskAbout(sender, client) && (toNode || isVisible(request.target()));
    }

    private boolean isVisible(String address) {
        try {
            return isVisible(IpAddress.parse(address));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private boolean isVisible(IpAddress address) {
        return WorkerPolicy.mayUse(sender, map.ipv4(address));
    }
}
