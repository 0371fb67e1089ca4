// SPDX-License-Identifier: Apache-2.0

/// ChaCha20-Poly1305 for data packets, by the fastest library of the host. The backends call
/// libcrypto and libIPSec_MB through `warren.linux.crypto`. `AeadChoice` picks one by a short
/// benchmark on this processor, and falls back to the JDK's.
@NullMarked
package warren.tunnel.cipher;

import org.jspecify.annotations.NullMarked;
