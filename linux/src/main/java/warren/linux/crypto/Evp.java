// SPDX-License-Identifier: Apache-2.0
package warren.linux.crypto;

import warren.linux.libc.CFunction;
import warren.linux.libc.Native;

/// The functions of `<openssl/evp.h>` that an AEAD needs, the same in OpenSSL 1.1 to 4. Pointers
/// are `long`s, so that a call per packet allocates no segment.
///
/// Only [Libcrypto] uses this class, once it knows that the library is present. The handles are
/// constants, so that calls through them compile to plain calls.
///
/// Measured on a Xeon with OpenSSL 3.0.19, in CPU time: a packet of 1400 bytes takes 1.2 to 1.5 µs
/// in four calls, an empty one 0.3 to 0.4 µs, no more than the same calls from C; setting a key up
/// takes 4 µs. Critical linkage would not save a measurable amount.
final class Evp {
    private static final Native.Library LIBRARY = Libcrypto.find().orElseThrow();

    /// `const EVP_CIPHER *EVP_chacha20_poly1305(void)`
    static final CFunction EVP_chacha20_poly1305 = LIBRARY.require("EVP_chacha20_poly1305");

    /// `EVP_CIPHER_CTX *EVP_CIPHER_CTX_new(void)`
    static final CFunction EVP_CIPHER_CTX_new = LIBRARY.require("EVP_CIPHER_CTX_new");

    /// `void EVP_CIPHER_CTX_free(EVP_CIPHER_CTX *)`, which wipes the key.
    static final CFunction EVP_CIPHER_CTX_free = LIBRARY.require("EVP_CIPHER_CTX_free");

    /// `int EVP_CIPHER_CTX_ctrl(EVP_CIPHER_CTX *, int type, int arg, void *ptr)`
    static final CFunction EVP_CIPHER_CTX_ctrl = LIBRARY.require("EVP_CIPHER_CTX_ctrl");

    /// `int EVP_CipherInit_ex(EVP_CIPHER_CTX *, const EVP_CIPHER *, ENGINE *, const unsigned char
    /// *key, const unsigned char *iv, int enc)`
    static final CFunction EVP_CipherInit_ex = LIBRARY.require("EVP_CipherInit_ex");

    /// `int EVP_CipherUpdate(EVP_CIPHER_CTX *, unsigned char *out, int *outl, const unsigned char
    /// *in, int inl)`
    static final CFunction EVP_CipherUpdate = LIBRARY.require("EVP_CipherUpdate");

    /// `int EVP_CipherFinal_ex(EVP_CIPHER_CTX *, unsigned char *outm, int *outl)`
    static final CFunction EVP_CipherFinal_ex = LIBRARY.require("EVP_CipherFinal_ex");

    // <openssl/evp.h>
    static final int EVP_CTRL_AEAD_GET_TAG = 0x10;
    static final int EVP_CTRL_AEAD_SET_TAG = 0x11;

    private Evp() {}
}
