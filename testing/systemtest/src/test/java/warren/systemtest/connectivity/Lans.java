// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import java.util.ArrayList;
import java.util.List;
import warren.lab.Lan;
import warren.lab.Resources;

/// LANs that are closed together.
final class Lans implements AutoCloseable {
    private final List<Lan> all = new ArrayList<>();

    /// See [Lan#Lan(int)].
    Lan add(int number) {
        Lan lan = new Lan(number);
        all.add(lan);
        return lan;
    }

    @Override
    public void close() {
        Resources.closeAll(all);
    }
}
