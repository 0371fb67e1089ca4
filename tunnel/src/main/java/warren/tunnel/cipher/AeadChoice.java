// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.cipher;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.linux.crypto.IpsecMb;
import warren.linux.crypto.Libcrypto;
import warren.wireguard.Aead;
import warren.wireguard.JceAead;

/// Chooses the backend that encrypts. If the host has both libIPSec_MB and libcrypto, a benchmark
/// finds the faster one on this processor; if it has one, that one; else the JDK's. No state.
public final class AeadChoice {
    private static final System.Logger LOG = System.getLogger(AeadChoice.class.getName());

    /// Developer knob, unstable: `ipsec-mb`, `libcrypto` or `jce` forces a backend.
    public static final String VARIABLE = "WARREN_AEAD";

    /// Backends whose libraries must not be loaded, separated by commas. Set after a crash.
    public static final String SKIP_VARIABLE = "WARREN_AEAD_SKIP";

    /// The backends that run native code, in the order in which crashes disable them.
    public static final List<String> NATIVE = List.of("ipsec-mb", "libcrypto");

    private AeadChoice() {}

    /// @param setting the value of [#VARIABLE]; null for none
    /// @throws IllegalArgumentException if the setting is unknown or its library is missing
    public static Aead choose(@Nullable String setting) {
        if (setting == null) {
            return fastest(skipped());
        }
        return switch (setting) {
            case "jce" -> new JceAead();
            case "libcrypto" ->
                    libcrypto()
                            .orElseThrow(
                                    () -> missing(setting, "no libcrypto with ChaCha20-Poly1305"));
            case "ipsec-mb" ->
                    ipsecMb()
                            .orElseThrow(
                                    () -> missing(setting, "no libIPSec_MB of version 1.3 to 2.x"));
            default ->
                    throw new IllegalArgumentException(
                            VARIABLE + "=" + setting + ": not one of ipsec-mb, libcrypto, jce");
        };
    }

    /// Whether libcrypto may be loaded for other purposes than the cipher.
    ///
    /// @param setting the value of [#VARIABLE]; null for none
    public static boolean allowsLibcrypto(@Nullable String setting) {
        return !"jce".equals(setting) && !skipped().contains("libcrypto");
    }

    private static List<String> skipped() {
        return List.of(System.getenv().getOrDefault(SKIP_VARIABLE, "").split(",", -1));
    }

    private static IllegalArgumentException missing(String setting, String what) {
        return new IllegalArgumentException(
                VARIABLE + "=" + setting + ": there is " + what + " here");
    }

    private static Aead fastest(List<String> skipped) {
        Aead usual = attempt("libcrypto", skipped, AeadChoice::libcrypto).orElseGet(JceAead::new);
        return attempt("ipsec-mb", skipped, () -> ipsecMb().map(burst -> faster(burst, usual)))
                .orElse(usual);
    }

    /// Empty if the backend is skipped, missing or broken: its library is optional.
    private static Optional<Aead> attempt(
            String name, List<String> skipped, Supplier<Optional<Aead>> load) {
        if (skipped.contains(name)) {
            return Optional.empty();
        }
        try {
            return load.get();
        } catch (RuntimeException | LinkageError e) {
            LOG.log(
                    Level.ERROR,
                    "Cipher backend {0} is disabled: {1}",
                    name,
                    Objects.requireNonNullElse(e.getCause(), e));
            return Optional.empty();
        }
    }

    private static Aead faster(Aead burst, Aead usual) {
        return switch (AeadTrial.compare(burst, usual)) {
            case FIRST -> burst;
            case SECOND -> usual;
            case DISAGREE -> {
                LOG.log(
                        Level.ERROR,
                        "Cipher backend {0} is disabled: it disagrees with {1}",
                        burst.name(),
                        usual.name());
                yield usual;
            }
        };
    }

    private static Optional<Aead> ipsecMb() {
        return IpsecMb.load().map(IpsecMbAead::new);
    }

    private static Optional<Aead> libcrypto() {
        return Libcrypto.load().map(LibcryptoAead::new);
    }
}
