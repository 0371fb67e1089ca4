// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

/// ChaCha20-Poly1305 (RFC 8439) for transport data: the interface that AEAD backends implement. The
/// nonce is 32 zero bits and the 64-bit little-endian counter; there is no additional data
/// (whitepaper section 5.4.6). Thread-safe: any thread may create keys.
public interface Aead {
    /// Bytes of the Poly1305 tag.
    int TAG_LENGTH = 16;

    /// The backend's name in logs and in `status`, such as `libcrypto` or `jce`.
    String name();

    /// A key ready for use. `key` (32 bytes) is copied; the caller wipes its own array.
    Key key(byte[] key);

    /// One direction of a session. Not thread-safe: the session serialises all calls, [#close()]
    /// included.
    interface Key extends AutoCloseable {
        /// Encrypts packets `from` to `to` (exclusive) in place and writes each tag after its
        /// ciphertext; each length grows by [#TAG_LENGTH].
        void seal(PacketBatch batch, int from, int to);

        /// Checks and decrypts packets `from` to `to` (exclusive) in place. Each length shrinks by
        /// [#TAG_LENGTH], and `authentic` says whether the tag was valid. The content of a packet
        /// that was not authentic is undefined. Packets shorter than a tag are not authentic.
        void open(PacketBatch batch, int from, int to);

        /// Wipes the key. Idempotent.
        @Override
        void close();
    }
}
