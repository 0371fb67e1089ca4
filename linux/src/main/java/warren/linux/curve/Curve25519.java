// SPDX-License-Identifier: Apache-2.0
package warren.linux.curve;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.linux.libc.CFunction;
import warren.linux.libc.Native;
import warren.linux.libc.OpenSsl;

/// X25519 (RFC 7748) and the verification of Ed25519 signatures (RFC 8032), by libcrypto 1.1.1 or
/// 3. Thread-safe: each call has its own contexts.
public final class Curve25519 {
    /// The bytes of a key and of a shared secret.
    public static final int LENGTH = 32;

    // <openssl/obj_mac.h>
    private static final int NID_X25519 = 1034;
    private static final int NID_ED25519 = 1087;

    private final CFunction newPrivateKey;
    private final CFunction newPublicKey;
    private final CFunction freeKey;
    private final CFunction newContext;
    private final CFunction freeContext;
    private final CFunction deriveInit;
    private final CFunction deriveSetPeer;
    private final CFunction derive;
    private final CFunction newDigest;
    private final CFunction freeDigest;
    private final CFunction verifyInit;
    private final CFunction verify;
    private final CFunction clearErrors;

    private Curve25519(Native.Library library) {
        newPrivateKey = library.require("EVP_PKEY_new_raw_private_key");
        newPublicKey = library.require("EVP_PKEY_new_raw_public_key");
        freeKey = library.require("EVP_PKEY_free");
        newContext = library.require("EVP_PKEY_CTX_new");
        freeContext = library.require("EVP_PKEY_CTX_free");
        deriveInit = library.require("EVP_PKEY_derive_init");
        deriveSetPeer = library.require("EVP_PKEY_derive_set_peer");
        derive = library.require("EVP_PKEY_derive");
        newDigest = library.require("EVP_MD_CTX_new");
        freeDigest = library.require("EVP_MD_CTX_free");
        verifyInit = library.require("EVP_DigestVerifyInit");
        verify = library.require("EVP_DigestVerify");
        clearErrors = library.require("ERR_clear_error");
    }

    /// Empty if the host has no such library. One that is restricted to FIPS algorithms may load,
    /// and then fail each operation.
    public static Optional<Curve25519> load() {
        try {
            return OpenSsl.libcrypto().map(Curve25519::new);
        } catch (NoSuchElementException _) { // version 1.1.0 lacks some of the functions
            return Optional.empty();
        }
    }

    /// Returns the shared secret, which the caller wipes. Null if it would be all zeros, because
    /// the public key is a point of small order.
    ///
    /// @throws IllegalStateException if the library fails
    public byte @Nullable [] agree(byte[] privateKey, byte[] publicKey) {
        try (Arena arena = Arena.ofConfined()) {
            long own = 0;
            long peer = 0;
            long context = 0;
            MemorySegment secret = arena.allocate(LENGTH);
            try {
                own = key(newPrivateKey, NID_X25519, privateKey, arena);
                peer = key(newPublicKey, NID_X25519, publicKey, arena);
                context = newContext.call(own, 0);
                require(
                        context != 0 && (int) deriveInit.call(context) == 1,
                        "EVP_PKEY_derive_init");
                require((int) deriveSetPeer.call(context, peer) == 1, "EVP_PKEY_derive_set_peer");
                long length = arena.allocateFrom(JAVA_LONG, LENGTH).address();
                return succeeded(derive.call(context, secret.address(), length))
                        ? secret.toArray(JAVA_BYTE)
                        : null;
            } finally {
                secret.fill((byte) 0);
                freeContext.call(context); // these functions accept null, and wipe the keys
                freeKey.call(peer);
                freeKey.call(own);
            }
        }
    }

    /// Whether the signature is valid. Unlike RFC 8032, libcrypto also accepts non-canonical
    /// encodings of the public key.
    ///
    /// @throws IllegalStateException if the library fails
    public boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
        try (Arena arena = Arena.ofConfined()) {
            long key = 0;
            long digest = newDigest.call();
            try {
                key = key(newPublicKey, NID_ED25519, publicKey, arena);
                require(
                        digest != 0 && (int) verifyInit.call(digest, 0, 0, 0, key) == 1,
                        "EVP_DigestVerifyInit");
                return succeeded(
                        verify.call(
                                digest,
                                arena.allocateFrom(JAVA_BYTE, signature).address(),
                                signature.length,
                                arena.allocateFrom(JAVA_BYTE, message).address(),
                                message.length));
            } finally {
                freeDigest.call(digest);
                freeKey.call(key);
            }
        }
    }

    private long key(CFunction constructor, int type, byte[] bytes, Arena arena) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a key has 32 bytes, not " + bytes.length);
        }
        MemorySegment copy = arena.allocateFrom(JAVA_BYTE, bytes);
        long key = constructor.call(type, 0, copy.address(), LENGTH);
        copy.fill((byte) 0);
        require(key != 0, "creating a key");
        return key;
    }

    /// @param result of an `int` function. A failure leaves an entry in the thread's error queue
    private boolean succeeded(long result) {
        if ((int) result != 1) {
            clearErrors.call();
        }
        return (int) result == 1;
    }

    private void require(boolean done, String operation) {
        if (!done) {
            clearErrors.call();
            throw new IllegalStateException("libcrypto: " + operation + " failed");
        }
    }
}
