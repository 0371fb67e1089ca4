// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change to one peer. Whatever is null stays as it is. Immutable, except that the owner may wipe
/// the preshared key.
///
/// @param presharedKey the new key of the pair; the all-zero key removes it
/// @param endpoint where the peer is; a source address in it is not transmitted
/// @param persistentKeepalive seconds, 0 to 65535; 0 turns it off
public record PeerConfig(
        PublicKey publicKey,
        Action action,
        @Nullable PresharedKey presharedKey,
        @Nullable Endpoint endpoint,
        @Nullable Integer persistentKeepalive,
        AllowedIps allowedIps) {
    public enum Action {
        CREATE_OR_UPDATE,
        /// Ignores the change if the peer does not exist.
        UPDATE_ONLY,
        /// Removes the peer, and ignores all other fields.
        REMOVE
    }

    /// A change to the peer's allowed IPs.
    ///
    /// @param replace whether to remove the peer's allowed IPs that are not listed
    /// @param removed removed if the peer has them; `wireguard-go` before 2025 refuses this form
    /// @param added added to the peer, and so removed from any other peer that has them
    public record AllowedIps(boolean replace, List<IpPrefix> removed, List<IpPrefix> added) {
        static final AllowedIps UNCHANGED = new AllowedIps(false, List.of(), List.of());

        public AllowedIps {
            removed = List.copyOf(removed);
            added = List.copyOf(added);
        }
    }

    public PeerConfig {
        if (persistentKeepalive != null
                && (persistentKeepalive < 0 || persistentKeepalive > 65535)) {
            throw new IllegalArgumentException(
                    "keepalive " + persistentKeepalive + " is not within 0..65535");
        }
    }

    /// Creates the peer if it is missing and changes nothing else; start from it and add changes.
    public static PeerConfig of(PublicKey publicKey) {
        return new PeerConfig(
                publicKey, Action.CREATE_OR_UPDATE, null, null, null, AllowedIps.UNCHANGED);
    }

    /// Removes the peer if it exists.
    public static PeerConfig removal(PublicKey publicKey) {
        return of(publicKey).with(Action.REMOVE, AllowedIps.UNCHANGED);
    }

    /// The same change, applied only if the peer already exists.
    public PeerConfig updatingOnly() {
        return with(Action.UPDATE_ONLY, allowedIps);
    }

    public PeerConfig withPresharedKey(PresharedKey key) {
        return new PeerConfig(publicKey, action, key, endpoint, persistentKeepalive, allowedIps);
    }

    public PeerConfig withEndpoint(Endpoint at) {
        return new PeerConfig(publicKey, action, presharedKey, at, persistentKeepalive, allowedIps);
    }

    public PeerConfig withPersistentKeepalive(int seconds) {
        return new PeerConfig(publicKey, action, presharedKey, endpoint, seconds, allowedIps);
    }

    /// Gives the peer exactly these allowed IPs.
    public PeerConfig withAllowedIps(List<IpPrefix> all) {
        return with(action, new AllowedIps(true, List.of(), all));
    }

    /// Removes and adds these allowed IPs and keeps the others.
    public PeerConfig changingAllowedIps(List<IpPrefix> removed, List<IpPrefix> added) {
        return with(action, new AllowedIps(false, removed, added));
    }

    private PeerConfig with(Action next, AllowedIps ips) {
        return new PeerConfig(publicKey, next, presharedKey, endpoint, persistentKeepalive, ips);
    }

    public boolean remove() {
        return action == Action.REMOVE;
    }

    public boolean updateOnly() {
        return action == Action.UPDATE_ONLY;
    }
}
