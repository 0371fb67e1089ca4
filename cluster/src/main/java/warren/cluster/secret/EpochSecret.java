// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import javax.security.auth.Destroyable;

/// What a node holds of one epoch: an admin has the [ClusterSecret], and a worker has the
/// [WorkerSecret]. Both have the same number and tag. Never printed.
public sealed interface EpochSecret extends Destroyable permits ClusterSecret, WorkerSecret {
    /// 1 for the first secret of a cluster, and one more with each rotation.
    int number();

    /// The number by which records and datagrams name the epoch.
    int tag();

    /// A copy, which the caller wipes.
    byte[] toBytes();

    /// The worker secret of this epoch, as a new object that the caller may destroy.
    WorkerSecret forWorkers();

    @Override
    void destroy();
}
