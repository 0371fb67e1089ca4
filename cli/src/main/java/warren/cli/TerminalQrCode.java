// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import io.nayuki.qrcodegen.DataTooLongException;
import io.nayuki.qrcodegen.QrCode;
import io.nayuki.qrcodegen.QrSegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Draws a QR code for a terminal of 80 columns, two modules per character.
final class TerminalQrCode {
    /// 69 modules, and 77 columns with the margin. It holds 425 bytes.
    private static final int MAX_VERSION = 13;

    private static final int MARGIN = 4;

    /// Black on bright white, because some scanners cannot read an inverted code.
    private static final String COLOURS = "\033[30;107m";

    private static final String RESET = "\033[0m";

    /// Indexed by the upper module plus twice the lower one.
    private static final String BLOCKS = " ▀▄█";

    private TerminalQrCode() {}

    /// Null if the text is too long.
    static @Nullable String of(String text) {
        QrCode code;
        try {
            QrSegment bytes = QrSegment.makeBytes(text.getBytes(StandardCharsets.UTF_8));
            code = QrCode.encodeSegments(List.of(bytes), QrCode.Ecc.LOW, 1, MAX_VERSION, -1, true);
        } catch (DataTooLongException _) {
            return null;
        }
        StringBuilder picture = new StringBuilder();
        for (int y = -MARGIN; y < code.size + MARGIN; y += 2) {
            picture.append(COLOURS);
            for (int x = -MARGIN; x < code.size + MARGIN; x++) {
                picture.append(
                        BLOCKS.charAt(
                                (code.getModule(x, y) ? 1 : 0)
                                        + (code.getModule(x, y + 1) ? 2 : 0)));
            }
            picture.append(RESET).append('\n');
        }
        return picture.toString();
    }
}
