// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Decides which member owns each WireGuard key. A key identifies one peer of the tunnel, and a
/// hostile member can announce another member's key.
///
/// A handshake settles a dispute. The preshared key is derived from both ends' identities, so a
/// handshake that completes with a member's preshared key proves that this member holds the private
/// key. Until then, the claimants take turns. Proven owners are remembered, and saved if their key
/// is disputed. Confined to the reconcile loop, except for [#problems].
public final class KeyOwners {
    private static final Logger LOG = System.getLogger(KeyOwners.class.getName());

    /// Long enough for both preshared keys that a pair may have, see [TunnelKeys].
    public static final long TURN_NANOS = 2 * TunnelKeys.TURN_NANOS;

    /// The member for which a key is currently configured.
    private record Turn(Member member, long sinceNanos) {}

    private final StateFile<Map<PublicKey, NodeId>> file;
    private final Map<PublicKey, NodeId> proved;
    private final Map<PublicKey, Turn> turns = new HashMap<>();

    /// The peers that an earlier agent left in the tunnel.
    private List<PeerState> inherited = List.of();
    private Map<PublicKey, List<Member>> contested = Map.of();
    private volatile List<Diagnosis> problems = List.of();

    public KeyOwners(NodeFiles files) throws IOException {
        this.file = file(files.directory());
        this.proved = new HashMap<>(file.loadUnlessDamaged());
    }

    /// The owner of each disputed key. If the file is damaged, handshakes decide again.
    public static StateFile<Map<PublicKey, NodeId>> file(StateDirectory directory) {
        return new StateFile<>(
                directory,
                NodeFiles.KEY_OWNERS,
                Map.of(),
                it -> StateFile.parseLines(it, PublicKey::ofBase64, NodeId::parse),
                it -> StateFile.encodeLines(it, PublicKey::toBase64));
    }

    /// Takes the tunnel's existing peers, whose members get the first turn in a dispute.
    public void inherit(List<PeerState> peers) {
        inherited = List.copyOf(peers);
    }

    /// The members that currently count as owners of their keys. Never one that announces this
    /// node's key.
    public List<Member> owning(List<Member> members, PublicKey own, long nowNanos) {
        Map<PublicKey, List<Member>> announced = new LinkedHashMap<>();
        for (Member member : members) {
            announced.computeIfAbsent(key(member), _ -> new ArrayList<>(1)).add(member);
        }
        List<Member> impostors = announced.remove(own);
        proved.keySet().retainAll(announced.keySet());
        turns.keySet().retainAll(announced.keySet());
        contested = new HashMap<>();
        announced.forEach(
                (key, claimants) -> {
                    turns.put(key, turn(key, preferAdmins(claimants), nowNanos));
                    if (claimants.size() > 1) {
                        contested.put(key, claimants);
                    }
                });
        report(impostors == null ? List.of() : impostors);
        return members.stream().filter(this::hasItsTurn).toList();
    }

    /// An admin announces only its own key, so a worker gets no turn that would cut the admin off.
    private static List<Member> preferAdmins(List<Member> claimants) {
        return claimants.size() == 1 || claimants.stream().allMatch(it -> it.record().isWorker())
                ? claimants
                : claimants.stream().filter(it -> !it.record().isWorker()).toList();
    }

    private boolean hasItsTurn(Member member) {
        Turn turn = turns.get(key(member));
        return turn != null && turn.member.id().equals(member.id());
    }

    private Turn turn(PublicKey key, List<Member> claimants, long nowNanos) {
        int owner = indexOf(proved.get(key), claimants);
        if (owner >= 0 || claimants.size() == 1) {
            return new Turn(claimants.get(Math.max(owner, 0)), nowNanos);
        }
        Turn last = turns.get(key);
        int current = last == null ? -1 : indexOf(last.member.id(), claimants);
        if (last == null || current < 0) {
            return new Turn(inheriting(claimants), nowNanos);
        }
        return nowNanos - last.sinceNanos < TURN_NANOS
                ? new Turn(claimants.get(current), last.sinceNanos)
                : new Turn(claimants.get((current + 1) % claimants.size()), nowNanos);
    }

    private Member inheriting(List<Member> claimants) {
        return claimants.stream()
                .filter(member -> inherited.stream().anyMatch(peer -> isOf(member, peer)))
                .findFirst()
                .orElse(claimants.getFirst());
    }

    private static int indexOf(@Nullable NodeId id, List<Member> members) {
        return members.stream().map(Member::id).toList().indexOf(id);
    }

    /// Whether several members announce the key and none has proved ownership yet.
    public boolean isUnresolved(PublicKey key) {
        List<Member> claimants = contested.get(key);
        return claimants != null && indexOf(proved.get(key), claimants) < 0;
    }

    public boolean anyIsUnresolved() {
        return contested.keySet().stream().anyMatch(this::isUnresolved);
    }

    /// Whether the peer is configured for a member other than the one whose turn it is. It must
    /// then be removed first, because its handshakes prove nothing about the next claimant.
    public boolean isAnothers(PeerState peer) {
        Turn turn = turns.get(peer.publicKey());
        return turn != null && !isOf(turn.member, peer);
    }

    private static boolean isOf(Member member, PeerState peer) {
        return key(member).equals(peer.publicKey())
                && peer.allowedIps().contains(IpPrefix.of(member.address()));
    }

    /// Records the owners that the tunnel's handshakes have proved.
    public void observe(List<PeerState> peers) {
        for (PeerState peer : peers) {
            Turn turn = turns.get(peer.publicKey());
            if (turn != null && isOf(turn.member, peer) && peer.lastHandshake() != null) {
                proved.put(peer.publicKey(), turn.member.id());
            }
        }
        save();
    }

    /// Saves only disputed keys: the next handshake proves the others again.
    private void save() {
        Map<PublicKey, NodeId> disputed = new HashMap<>(proved);
        disputed.entrySet().removeIf(each -> !isDisputed(each.getKey(), each.getValue()));
        file.trySave(disputed);
    }

    private boolean isDisputed(PublicKey key, NodeId owner) {
        Turn turn = turns.get(key);
        return contested.containsKey(key) || turn == null || !turn.member.id().equals(owner);
    }

    /// The findings about keys that several members announce. Called from any thread.
    public List<Diagnosis> problems() {
        return problems;
    }

    private void report(List<Member> impostors) {
        List<Diagnosis> found = new ArrayList<>();
        impostors.forEach(each -> found.add(disputeFinding(each.record(), null)));
        contested.forEach(
                (key, claimants) -> {
                    int owner = indexOf(proved.get(key), claimants);
                    if (owner < 0) {
                        found.add(unresolved(claimants.stream().map(Member::record).toList()));
                        return;
                    }
                    for (Member each : claimants) {
                        if (!each.id().equals(claimants.get(owner).id())) {
                            found.add(disputeFinding(each.record(), claimants.get(owner).record()));
                        }
                    }
                });
        found.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem -> LOG.log(Level.WARNING, "key disputed: {0}", problem.line()));
        problems = List.copyOf(found);
    }

    /// @param owner null for this node
    static Diagnosis disputeFinding(NodeRecord impostor, @Nullable NodeRecord owner) {
        String victim = owner == null ? "this node" : owner.name();
        Diagnosis found =
                ProblemCode.KEY_DISPUTED
                        .of(impostor.name() + " announces the WireGuard key of " + victim)
                        .fix(
                                "on this node, evict " + impostor.name(),
                                "warren evict " + impostor.id());
        return owner == null ? found : found.because("the key belongs to " + name(owner));
    }

    static Diagnosis unresolved(List<NodeRecord> claimants) {
        List<String> names = claimants.stream().map(KeyOwners::name).toList();
        return ProblemCode.KEY_DISPUTED
                .of(names.size() + " nodes announce the same WireGuard key")
                .because("the key is in the records of " + String.join(", ", names))
                .because("no handshake has identified its owner yet")
                .fix("run `warren status` on the owner, and evict the nodes that it reports");
    }

    private static String name(NodeRecord node) {
        return node.name() + " (" + node.id() + ")";
    }

    private static PublicKey key(Member member) {
        return member.record().content().wireguardKey();
    }
}
