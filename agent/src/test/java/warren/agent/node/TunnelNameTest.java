// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;

class TunnelNameTest {
    @TempDir Path directory;
    private final FakeKernel kernel = new FakeKernel();
    private NodeFiles files;

    @BeforeEach
    void open() throws IOException {
        files = new NodeFiles(StateDirectory.open(directory));
    }

    @Test
    void choosesTheNextFreeNameAndKeepsIt() throws IOException {
        kernel.addLink("wg0", "wireguard", 1420, null);
        kernel.addLink("wg1", "tun", 1420, null);
        assertEquals("wg2", choose("wg0"));
        files.saveInterface("wg0", "wg2");
        kernel.addLink("wg2", "tun", 1420, Kernel.ALIAS);
        assertEquals("wg2", choose("wg0"));
    }

    @Test
    void keepsTheChosenNameWhenTheConfiguredOneIsFreeAgain() throws IOException {
        files.saveInterface("wg0", "wg1");
        assertEquals("wg1", choose("wg0"));
    }

    @Test
    void aChangedSettingIsUsed() throws IOException {
        files.saveInterface("wg0", "wg1");
        assertEquals("overlay", choose("overlay"));
    }

    @ParameterizedTest
    @CsvSource({
        "wg0,wg1",
        "wg9,wg10",
        "overlay,overlay1",
        "a-name-of-15-ch,a-name-of-15-c1",
        "a-name-of-15-c9,a-name-of-15-10"
    })
    void incrementsTheNumberAtTheEnd(String name, String next) {
        assertEquals(next, TunnelName.next(name));
    }

    private String choose(String set) throws IOException {
        return TunnelName.choose(set, files, kernel.snapshot());
    }
}
