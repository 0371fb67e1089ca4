// SPDX-License-Identifier: Apache-2.0
package warren.cluster.store;

import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.NamePage;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// The file that caches name pages across restarts: each page is preceded by its 16-bit length.
public final class NamesFile {
    private static final int KIND = 'n';
    private static final String WHAT = "names file";

    private NamesFile() {}

    public static byte[] encode(List<NamePage> pages) {
        WireWriter body =
                new WireWriter(pages.stream().mapToInt(it -> Short.BYTES + it.length()).sum());
        for (NamePage page : pages) {
            byte[] bytes = page.toBytes();
            body.u16(bytes.length).put(bytes);
        }
        return StateFiles.seal(KIND, body);
    }

    /// @throws IllegalArgumentException if the file is damaged
    public static List<NamePage> parse(byte[] file) {
        WireReader in = StateFiles.open(KIND, file, WHAT);
        List<NamePage> pages = new ArrayList<>();
        while (in.remaining() > 0) {
            NamePage page = NamePage.parse(in.take(in.u16()));
            if (page == null || in.failed()) {
                throw StateFiles.damaged(WHAT);
            }
            pages.add(page);
        }
        return pages;
    }
}
