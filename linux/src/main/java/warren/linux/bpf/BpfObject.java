// SPDX-License-Identifier: Apache-2.0
package warren.linux.bpf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The maps and programs of a little-endian ELF file from `clang --target=bpfel`. Immutable.
///
/// Each executable section is a program, named after the section. Each symbol in the section `maps`
/// is a [MapDefinition]. Programs may refer to maps, and to nothing else.
public record BpfObject(List<MapDefinition> maps, List<Program> programs) {
    /// The first five fields of `BPF_MAP_CREATE`, as 32-bit numbers in the file.
    public record MapDefinition(
            String name, int type, int keySize, int valueSize, int maxEntries, int flags) {}

    /// @param references the names of maps, by the byte offset of the instruction that loads each
    public record Program(String name, ByteBuffer instructions, Map<Integer, String> references) {}

    // Numbers of the System V ABI, and of the kernel's `Documentation/bpf/llvm_reloc.rst`.
    private static final long MAGIC =
            0x01_01_02_46_4c_45_7fL; // ELF, 64 bits, little-endian, version 1
    private static final int EM_BPF = 247;
    private static final int SHT_SYMTAB = 2;
    private static final int SHT_REL = 9;
    private static final int SHF_EXECINSTR = 4;
    private static final int R_BPF_64_64 = 1;
    private static final int SECTION_SIZE = 64;
    private static final int SYMBOL_SIZE = 24;
    private static final int RELOCATION_SIZE = 16;
    private static final int LOAD_SIZE = 16; // the instruction that loads 64 bits

    private record Section(int name, int type, long flags, ByteBuffer data, int link, int info) {}

    /// @throws IOException if the file is damaged, or needs more than maps to be linked
    public static BpfObject parse(byte[] file) throws IOException {
        try {
            return parse(ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN));
        } catch (IndexOutOfBoundsException | ArithmeticException e) {
            throw new IOException("the eBPF object is damaged", e);
        }
    }

    private static BpfObject parse(ByteBuffer file) throws IOException {
        if (file.getLong(0) != MAGIC || file.getShort(18) != EM_BPF) {
            throw new IOException("not a little-endian eBPF object");
        }
        List<Section> sections = sections(file);
        ByteBuffer names = sections.get(file.getShort(62)).data;
        Map<Integer, MapDefinition> maps = maps(sections, names);
        List<Program> programs = new ArrayList<>();
        for (int index = 0; index < sections.size(); index++) {
            Section section = sections.get(index);
            if ((section.flags & SHF_EXECINSTR) != 0 && section.data.hasRemaining()) {
                programs.add(
                        new Program(
                                string(names, section.name),
                                section.data.asReadOnlyBuffer(),
                                references(sections, index, maps)));
            }
        }
        return new BpfObject(List.copyOf(maps.values()), List.copyOf(programs));
    }

    private static List<Section> sections(ByteBuffer file) {
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i < file.getShort(60); i++) {
            ByteBuffer header =
                    slice(file, file.getLong(40) + (long) i * SECTION_SIZE, SECTION_SIZE);
            ByteBuffer data = slice(file, header.getLong(24), header.getLong(32));
            sections.add(
                    new Section(
                            header.getInt(0),
                            header.getInt(4),
                            header.getLong(8),
                            data,
                            header.getInt(40),
                            header.getInt(44)));
        }
        return sections;
    }

    /// The maps, by the index of their symbol.
    private static Map<Integer, MapDefinition> maps(List<Section> sections, ByteBuffer names)
            throws IOException {
        Section symbols =
                sections.stream()
                        .filter(it -> it.type == SHT_SYMTAB)
                        .findFirst()
                        .orElseThrow(() -> new IOException("the eBPF object has no symbols"));
        Map<Integer, MapDefinition> maps = new TreeMap<>();
        for (int index = 0; index < symbols.data.limit() / SYMBOL_SIZE; index++) {
            ByteBuffer symbol = slice(symbols.data, (long) index * SYMBOL_SIZE, SYMBOL_SIZE);
            int section = symbol.getShort(6); // negative for special symbols
            if (section > 0
                    && symbol.getLong(16) > 0
                    && string(names, sections.get(section).name).equals("maps")) {
                ByteBuffer fields =
                        slice(sections.get(section).data, symbol.getLong(8), symbol.getLong(16));
                String name = string(sections.get(symbols.link).data, symbol.getInt(0));
                maps.put(
                        index,
                        new MapDefinition(
                                name,
                                fields.getInt(0),
                                fields.getInt(4),
                                fields.getInt(8),
                                fields.getInt(12),
                                fields.getInt(16)));
            }
        }
        return maps;
    }

    private static Map<Integer, String> references(
            List<Section> sections, int program, Map<Integer, MapDefinition> maps)
            throws IOException {
        Map<Integer, String> references = new HashMap<>();
        int length = sections.get(program).data.limit();
        for (Section table : sections) {
            if (table.type != SHT_REL || table.info != program) {
                continue;
            }
            for (int at = 0; at < table.data.limit(); at += RELOCATION_SIZE) {
                MapDefinition map = maps.get(table.data.getInt(at + 12));
                if (map == null || table.data.getInt(at + 8) != R_BPF_64_64) {
                    throw new IOException(
                            "an eBPF program refers to a function or global variable");
                }
                int offset = Math.toIntExact(table.data.getLong(at));
                references.put(Objects.checkFromIndexSize(offset, LOAD_SIZE, length), map.name());
            }
        }
        return Map.copyOf(references);
    }

    private static ByteBuffer slice(ByteBuffer data, long offset, long length) {
        return data.slice(Math.toIntExact(offset), Math.toIntExact(length))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String string(ByteBuffer table, int offset) {
        StringBuilder text = new StringBuilder();
        for (int at = offset; table.get(at) != 0; at++) {
            text.append((char) table.get(at));
        }
        return text.toString();
    }
}
