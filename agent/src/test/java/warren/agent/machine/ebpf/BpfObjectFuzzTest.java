// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.bpf.BpfObject;

/// The loader's ELF parser, on the program's object file with some bytes replaced.
class BpfObjectFuzzTest {
    @Test
    void theProgramNeedsOnlyMaps() throws IOException {
        BpfObject object = BpfObject.parse(Programs.objectFile("fast_path"));

        assertEquals(
                List.of("wr_container", "wr_tunnel", "wr_lan", "wr_idle", "wr_probe"),
                object.programs().stream().map(BpfObject.Program::name).toList());
        assertEquals(
                new Destination.Normal().encode().length,
                object.maps().stream()
                        .filter(it -> it.name().equals("destinations"))
                        .findFirst()
                        .orElseThrow()
                        .valueSize());
    }

    @Test
    void aTruncatedFileIsRefused() throws IOException {
        byte[] file = Programs.objectFile("fast_path");
        for (int length = 0; length < file.length; length += 7) {
            byte[] start = Arrays.copyOf(file, length);
            assertThrows(IOException.class, () -> BpfObject.parse(start));
        }
    }

    /// @param edits two bytes of offset and one of value each
    @FuzzTest
    void referencesStayInsideTheirProgram(byte[] edits) throws IOException {
        byte[] file = Programs.objectFile("fast_path");
        for (ByteBuffer in = ByteBuffer.wrap(edits); in.remaining() >= 3; ) {
            file[in.getChar() % file.length] = in.get();
        }
        BpfObject object;
        try {
            object = BpfObject.parse(file);
        } catch (IOException _) {
            return;
        }
        for (BpfObject.Program program : object.programs()) {
            program.references()
                    .keySet()
                    .forEach(
                            at -> assertTrue(at >= 0 && at + 16 <= program.instructions().limit()));
        }
    }
}
