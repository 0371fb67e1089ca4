// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.ClusterDescriptor;
import warren.paths.PathSnapshot;

/// Holds the current [NetworkMap]. It follows gossip at once, so readers wait for no pass; the
/// reconciler supplies the paths and the local state. Thread-safe.
@SuppressWarnings("ReferenceEquality") // a view is replaced when it changes
public final class LiveMap {
    private final Supplier<MembersView> members;
    private volatile NetworkMap map;

    public LiveMap(ClusterDescriptor cluster, Supplier<MembersView> members) {
        this.members = members;
        this.map = NetworkMap.of(cluster, members.get(), PathSnapshot.NONE, LocalState.NONE);
    }

    public NetworkMap get() {
        NetworkMap last = map;
        return last.view() == members.get() ? last : update(local -> local);
    }

    @CanIgnoreReturnValue
    public synchronized NetworkMap update(UnaryOperator<LocalState> change) {
        return rebuild(map.paths(), change.apply(map.local()));
    }

    /// The current paths and local state, with the members of an earlier map.
    public NetworkMap withMembersOf(NetworkMap earlier) {
        NetworkMap now = map;
        return now.view() == earlier.view() ? now : earlier.with(now.paths(), now.local());
    }

    @CanIgnoreReturnValue
    public synchronized NetworkMap setPaths(PathSnapshot paths) {
        return rebuild(paths, map.local());
    }

    private NetworkMap rebuild(PathSnapshot paths, LocalState local) {
        MembersView view = members.get();
        NetworkMap last = map;
        map = last.view() == view ? last.with(paths, local) : last.with(view, paths, local);
        return map;
    }
}
