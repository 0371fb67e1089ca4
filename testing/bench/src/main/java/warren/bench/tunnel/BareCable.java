// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.nio.file.Path;
import java.util.Optional;
import warren.lab.Machine;

/// No tunnel: the limit set by the link and the two network stacks.
final class BareCable implements Contender {
    BareCable() {}

    @Override
    public String name() {
        return "veth";
    }

    @Override
    public String version() {
        return "the kernel's";
    }

    @Override
    public Tunnel open(Machine left, Machine right, Family family, Path logs) {
        return new Tunnel(family.rightOutside, Optional.empty());
    }
}
