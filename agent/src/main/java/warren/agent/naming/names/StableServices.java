// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import warren.agent.naming.stable.Services;
import warren.net.IpAddress;

/// Finds the replicas behind stable addresses in the same way as DNS. Thread-safe.
///
/// @param changed runs when a result may have changed without a change of the names
record StableServices(Resolver.Directory directory, Runnable changed) implements Services {
    @Override
    public Services.Replicas find(List<IpAddress> client, String name) {
        NameTable table = directory.table();
        Scope.Match match = directory.scope(client).match(table, name, true);
        List<IpAddress> best = match.select(Selection.BEST).stream().sorted().toList();
        List<IpAddress> admitting =
                best.stream()
                        .filter(it -> !table.hasRule(it) || isRuleInForce(client, it))
                        .toList();
        return new Services.Replicas(
                admitting.isEmpty() ? best : admitting,
                Set.copyOf(match.select(Selection.SERVING)));
    }

    /// A new replica would drop the client's first packets until its access rule admits the client.
    private boolean isRuleInForce(List<IpAddress> client, IpAddress replica) {
        CompletableFuture<?> admission = directory.admission(client, replica);
        if (admission.isDone()) {
            return true;
        }
        var _ = admission.thenRun(changed);
        return false;
    }

    @Override
    public boolean isStarting(List<IpAddress> client) {
        return directory.isStarting(client);
    }

    @Override
    public boolean isCurrent() {
        return directory.isSynchronized();
    }
}
