// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.Locale;

/// The `nft` of each supported Debian release: 0.9.8, 1.0.6 and 1.1.3.
public enum DebianNft {
    BULLSEYE,
    BOOKWORM,
    TRIXIE;

    /// The path of the program, which is unpacked on first use. Call it in a module's directory,
    /// and outside test namespaces: it may need the network.
    public String program() {
        String suite = name().toLowerCase(Locale.ROOT);
        return Fixtures.path("debian-root", suite, "nftables") + "/wrap/nft";
    }

    /// Makes it the `nft` of a machine.
    public void install(Machine machine) {
        machine.run("sh", "-ec", "mount --bind \"$0\" \"$(command -v nft)\"", program()).orFail();
    }
}
