// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.Comparator;
import java.util.List;
import warren.agent.machine.container.ServiceId;

/// Why the limits of a worker keep `warren promote` from moving a name. Both the command and the
/// advice to run it use this check. In ascending order of severity.
public enum Obstacle {
    NONE,

    /// A worker's container of another project holds the name, and its clients would lose their
    /// data. `--all-clients` overrides this obstacle.
    OTHER_CLIENTS,

    /// The set is on a worker, and a container on an admin holds the name.
    HELD_BY_ADMIN,

    /// The set is on a worker whose invitation does not list the name, and another node holds it.
    UNLISTED;

    /// @param standing what the set's claim would have
    /// @param scope see [Succession#scope]
    /// @param staysInProject whether the set would leave the clients of a holder outside Compose
    ///     to that holder
    public static Obstacle of(
            Contest.Entry holder,
            Contest.Standing standing,
            ServiceId scope,
            boolean staysInProject) {
        if (standing == Contest.Standing.LOCAL && holder.standing() != Contest.Standing.LOCAL) {
            return UNLISTED;
        }
        if (standing == Contest.Standing.WORKER && holder.isAdmin()) {
            return HELD_BY_ADMIN;
        }
        ServiceId theirs = holder.claim().scope();
        boolean isUnrelated =
                theirs.isNamesakeOf(scope)
                        || (staysInProject
                                && theirs.equals(ServiceId.NONE)
                                && !scope.equals(ServiceId.NONE));
        return holder.standing() == Contest.Standing.WORKER && isUnrelated ? OTHER_CLIENTS : NONE;
    }

    /// The worst obstacle to a promotion without options.
    ///
    /// @param service the Compose service of the set
    public static Obstacle among(
            List<Contest.Entry> holders,
            Contest.Standing standing,
            ServiceId service,
            String name) {
        boolean isServiceName = NameClaim.isNameOf(NameClaim.key(name), service);
        return holders.stream()
                .map(it -> of(it, standing, service, isServiceName))
                .max(Comparator.naturalOrder())
                .orElse(NONE);
    }
}
