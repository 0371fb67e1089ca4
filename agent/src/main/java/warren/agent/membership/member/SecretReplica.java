// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.function.Consumer;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.NodeId;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.store.StateFiles;

/// This node's copy of the cluster secrets and evictions, in gossip and on disk. Public methods may
/// be called from any thread; the others run on the gossip loop.
public final class SecretReplica {
    private static final Logger LOG = System.getLogger(SecretReplica.class.getName());

    private final Host host;
    private final Loop loop;
    private final Gossip gossip;
    private final RecordStore records;
    private final Loop.Task announce;
    private volatile Keyring keyring;

    /// @param announce publishes the tags of the [#keyring] in this node's record
    SecretReplica(Host host, Loop loop, Gossip gossip, RecordStore records, Loop.Task announce) {
        this.host = host;
        this.loop = loop;
        this.gossip = gossip;
        this.records = records;
        this.announce = announce;
        this.keyring = new Keyring(gossip.epochs(), gossip.evictions());
    }

    Keyring keyring() {
        return keyring;
    }

    void restore(StateFiles.SecretsFile saved) {
        gossip.resume(saved.epochs(), saved.evictions());
        keyring = new Keyring(gossip.epochs(), gossip.evictions());
    }

    /// Creates a new secret. It is saved when this returns, and announced right after.
    public void rotate() throws IOException {
        loop.run(() -> withNewSecret(fresh -> gossip.rotate(fresh, host.nanoTime())));
    }

    /// Rotates unless the secret with this tag has been replaced, even by one that is not saved
    /// yet. May be called from any thread.
    public void rotateIfNewest(int tag) throws IOException {
        loop.run(
                () -> {
                    if (gossip.epochs().getFirst().tag() == tag) {
                        LOG.log(Level.INFO, "rotating the cluster secret automatically");
                        rotate();
                    }
                });
    }

    /// Evicts a node and creates a new secret, which that node does not get.
    public void evict(NodeId id, String name) throws IOException {
        loop.run(() -> withNewSecret(fresh -> gossip.evict(id, name, fresh, host.nanoTime())));
    }

    private void withNewSecret(Consumer<byte[]> use) throws IOException {
        byte[] fresh = new byte[ClusterSecret.LENGTH];
        host.random().nextBytes(fresh);
        try {
            use.accept(fresh);
        } finally {
            Arrays.fill(fresh, (byte) 0);
        }
        try {
            save();
        } catch (IOException e) {
            throw new IOException(
                    "the change takes effect as soon as it can be saved; do not repeat it: "
                            + e.getMessage(),
                    e);
        } finally {
            loop.dueBy(gossip.nextDeadline());
        }
    }

    /// Saves soon, not now: the event comes from within an unfinished call of the core.
    void changed() {
        if (!records.hasUnsavedSecrets()) {
            records.secretsChanged();
            loop.offer(this::save);
        }
    }

    /// Saves the secrets first, then announces them. If a node announced a secret and then lost it,
    /// its peers could not reach it.
    void save() throws IOException {
        if (records.hasUnsavedSecrets()) {
            records.saveSecrets();
            keyring = new Keyring(gossip.epochs(), gossip.evictions());
            announce.run();
        }
    }
}
