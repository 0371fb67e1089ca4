// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.nio.file.Path;
import java.util.Set;

/// The namespaces of exposed machines in memory. They vanish with the host's other namespaces.
public record FakeForwarders(FakeAttacher containers) implements Forwarders {
    private static final Path DIRECTORY = Path.of("/exposed");

    @Override
    public Path start(ExposedMachine machine) {
        Path netns = DIRECTORY.resolve(machine.name());
        containers.add(netns.toString(), netns.hashCode());
        return netns;
    }

    @Override
    public boolean isRunning(String name) {
        return containers.namespaces.containsKey(DIRECTORY.resolve(name));
    }

    @Override
    public void retain(Set<String> names) {
        containers
                .namespaces
                .keySet()
                .removeIf(
                        it ->
                                it.startsWith(DIRECTORY)
                                        && !names.contains(it.getFileName().toString()));
    }
}
