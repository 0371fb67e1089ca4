// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.util.ArrayList;
import java.util.List;
import warren.lab.Command;

/// A key pair in the format of `wg`. Only the benchmark uses it, so plain strings are sufficient.
record WireguardKeys(String secret, String open) {
    static List<WireguardKeys> make(int count) {
        String script =
                "i=0; while [ $i -lt %d ]; do k=$(wg genkey); echo \"$k $(echo \"$k\" | wg pubkey)\"; i=$((i + 1)); done"
                        .formatted(count);
        List<WireguardKeys> keys = new ArrayList<>();
        Command.run("sh", "-ec", script)
                .orFail()
                .out()
                .lines()
                .forEach(
                        line -> {
                            int space = line.indexOf(' ');
                            keys.add(
                                    new WireguardKeys(
                                            line.substring(0, space), line.substring(space + 1)));
                        });
        return keys;
    }

    /// Omits the secret, so that no log can contain it.
    @Override
    public String toString() {
        return open;
    }
}
