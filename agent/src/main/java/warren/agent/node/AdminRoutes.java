// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.util.Set;
import warren.agent.membership.feature.Registry;
import warren.control.Diagnosis;
import warren.control.Routes;

/// The requests that a worker refuses. Other nodes would ignore their effect in any case.
final class AdminRoutes {
    private AdminRoutes() {}

    /// Call it before the features register their routes.
    static void refuseIn(Registry registry) {
        Diagnosis onWorker = Diagnosis.of("this node is a worker");
        registry.refuse(
                Set.of(
                        Routes.TOKEN,
                        Routes.CREATE_INVITATION,
                        Routes.CREATE_DIALED_INVITATION,
                        Routes.CREATE_WORKER_INVITATION,
                        Routes.MATRIX,
                        Routes.CONNECTIONS,
                        Routes.RECENT_CLIENTS,
                        Routes.ROTATE_SECRET,
                        Routes.EVICT,
                        Routes.FIND_TO_EVICT,
                        Routes.FORCE_EVICT,
                        Routes.FORGET,
                        Routes.FORGET_MANY,
                        Routes.FORGET_IF_NEEDED,
                        Routes.CREATE_NETWORK,
                        Routes.REMOVE_NETWORK,
                        Routes.REMOVE_NETWORK_IF_NEEDED,
                        Routes.SET_ACCESS,
                        Routes.REMOVE_ACCESS,
                        Routes.REMOVE_ACCESS_IF_NEEDED),
                onWorker.fix("run this command on an admin"));
        registry.refuse(
                Set.of(Routes.CHANGE_TRUST),
                onWorker.because("traffic to and from a worker is always encrypted"));
    }
}
