// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import warren.cluster.secret.Epochs;

/// The constants of the join exchange; `docs/internals/protocols.md` shows the frame layouts. The
/// codes of frames, messages and fields are part of the protocol: append only.
final class JoinLayout {
    // Specification

    /// The protocol version. It appears unencrypted in every handshake frame, and in the
    /// Noise prologue.
    static final int VERSION = 2;

    static final String PROLOGUE = "warren join";
    static final String INITIATOR_PROOF = "warren join proof of the initiator";
    static final String RESPONDER_PROOF = "warren join proof of the responder";

    static final String DENIAL_PROOF = "warren join proof of a denial";

    static final int FRAME_HELLO = 1;
    static final int FRAME_ANSWER = 2;
    static final int FRAME_REFUSED = 3;
    static final int FRAME_SEALED = 4;
    static final int FRAME_REDEEM = 5;
    static final int FRAME_EPOCH = 6;
    static final int FRAME_LOOKUP = 7;
    static final int FRAME_GREETING = 8;
    static final int FRAME_FORWARD = 9;

    static final int MESSAGE_PRESENT = 1;
    static final int MESSAGE_WELCOME = 2;
    static final int MESSAGE_NODES = 3;
    static final int MESSAGE_END = 4;
    static final int MESSAGE_DENIED = 5;
    static final int MESSAGE_EVICTIONS = 6;

    static final int FIELD_RECORD = 1;
    static final int FIELD_PROOF = 2;
    static final int FIELD_CLUSTER = 3;
    static final int FIELD_CLUSTER_NAME = 4;
    static final int FIELD_EPOCHS = 5;

    /// A flag without a value; present if the overlay has no isolated networks.
    static final int FIELD_FLAT = 6;

    /// In PRESENT: a record of the responder that is newer than the one which the responder uses.
    static final int FIELD_NEWER_RECORD = 7;

    /// In WELCOME: the [SecretLifetime], while the newest secret is that of a secret file.
    static final int FIELD_LIFETIME = 8;

    /// In WELCOME for a worker, instead of [#FIELD_EPOCHS].
    static final int FIELD_WORKER_EPOCHS = 9;

    /// In WELCOME: the ID of the worker that has forwarded the exchange.
    static final int FIELD_FORWARDER = 10;

    /// Frame type, version, then an ephemeral key and the tag of an empty payload.
    static final int HANDSHAKE_LENGTH = 2 + 32 + 16;

    /// The overlay network, in the payload of the answer: its address and its length.
    static final int NETWORK_LENGTH = 4 + 1;

    static final int ANSWER_LENGTH = HANDSHAKE_LENGTH + NETWORK_LENGTH;

    /// A HELLO with an invitation ID: the longest frame before authentication.
    static final int REDEEM_LENGTH = HANDSHAKE_LENGTH + Long.BYTES;

    static final int REFUSED_LENGTH = 2;

    // Implementation constants

    /// A NODES message ends once it is longer than this.
    static final int CHUNK = 16 * 1024;

    /// The longest frame apart from WELCOME: a full [#CHUNK], one more record, and the encryption
    /// overhead.
    static final int MAX_FRAME = CHUNK + 2 * 1024;

    /// A WELCOME has the rotations of all secrets, and any member can fill a rotation with 11 KiB
    /// of evictions. If that exceeded this limit, no later secret or eviction could spread.
    static final int MAX_WELCOME_FRAME = Epochs.KEPT * 12 * 1024;

    /// How many secrets we try on a HELLO: all that a node holds. We always try them all, so that
    /// the time taken does not reveal which one matched.
    static final int MAX_SECRETS = Epochs.KEPT;

    private JoinLayout() {}
}
