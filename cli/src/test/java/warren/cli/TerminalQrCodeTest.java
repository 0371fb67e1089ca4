// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.zxing.BinaryBitmap;
import com.google.zxing.DecodeHintType;
import com.google.zxing.RGBLuminanceSource;
import com.google.zxing.common.HybridBinarizer;
import com.google.zxing.qrcode.QRCodeReader;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Another library reads the picture.
final class TerminalQrCodeTest {
    private static final int SCALE = 4;

    @ParameterizedTest
    @ValueSource(ints = {1, 300, 355, 425})
    void decodesToTheTextAndFitsEightyColumns(int length) throws Exception {
        StringBuilder text = new StringBuilder();
        new Random(Long.getLong("warren.seed", 1))
                .ints(length, ' ', 127)
                .forEach(it -> text.append(it == 126 ? '\n' : (char) it));

        List<String> lines =
                TerminalQrCode.of(text.toString())
                        .replaceAll("\033\\[[0-9;]*m", "")
                        .lines()
                        .toList();

        assertTrue(lines.stream().allMatch(line -> line.length() <= 80));
        assertEquals(text.toString(), decode(lines));
    }

    @Test
    void aLongerTextHasNone() {
        assertNull(TerminalQrCode.of("x".repeat(426)));
    }

    private static String decode(List<String> lines) throws Exception {
        int width = lines.getFirst().length() * SCALE;
        int height = lines.size() * 2 * SCALE;
        int[] pixels = new int[width * height];
        for (int y = 0; y < height; y++) {
            String dark = y / SCALE % 2 == 0 ? "▀█" : "▄█";
            for (int x = 0; x < width; x++) {
                pixels[y * width + x] =
                        dark.indexOf(lines.get(y / SCALE / 2).charAt(x / SCALE)) < 0 ? 0xffffff : 0;
            }
        }
        var image =
                new BinaryBitmap(
                        new HybridBinarizer(new RGBLuminanceSource(width, height, pixels)));
        return new QRCodeReader()
                .decode(image, Map.of(DecodeHintType.PURE_BARCODE, true))
                .getText();
    }
}
