// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.linux.errno.Errno;

class UapiRotateCodecTest {
    private static final String KEY = "48".repeat(32);

    private static UapiRequest parse(String text) throws IOException {
        try (UapiRequestParser parser =
                new UapiRequestParser(new ByteArrayInputStream(text.getBytes(US_ASCII)))) {
            return parser.next();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "private_key=K\n",
                "public_key=K\nnew_public_key=N\n",
                "private_key=K\npublic_key=K\nnew_public_key=N\n"
            })
    void roundTrip(String lines) throws IOException {
        String text = "rotate=1\n" + lines.replace("K", KEY).replace("N", "07".repeat(32)) + "\n";
        try (UapiOutput out = new UapiOutput()) {
            UapiRotateCodec.write(((UapiRequest.Rotate) parse(text)).change(), out);
            assertEquals(text, US_ASCII.decode(out.bytes()).toString());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "private_key=K\n",
                "private_key=zz\n\n",
                "public_key=K\n\n",
                "new_public_key=K\n\n",
                "listen_port=1\n\n",
                "private_key=K\nprivate_key=K\n\n",
                "K\n\n"
            })
    void invalidRequestIsRefused(String lines) throws IOException {
        assertEquals(
                new UapiRequest.Refused(Errno.EINVAL, true),
                parse("rotate=1\n" + lines.replace("K", KEY)));
    }
}
