// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static warren.websocket.Der.oid;
import static warren.websocket.Der.sequence;
import static warren.websocket.Der.value;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

/// Generates a P-256 key and a certificate (RFC 5280) that never expires. Clients check the
/// certificate's fingerprint. The subject alternative names are for proxies that inspect TLS, which
/// copy the names into the certificates that they issue.
public final class SelfSigned {
    private static final byte[] ECDSA_WITH_SHA256 = sequence(oid("2a8648ce3d040302"));
    private static final byte[] COMMON_NAME = oid("550403");
    private static final byte[] SUBJECT_ALT_NAME = oid("551d11");

    // Context-specific tags.
    private static final int VERSION = 0xa0;
    private static final int EXTENSIONS = 0xa3;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;

    private SelfSigned() {}

    /// @param hosts names and addresses; not empty
    /// @return the certificate and the key, in PEM
    public static String generate(List<String> hosts) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            byte[] body = body(hosts, keys);
            Signature signer = Signature.getInstance("SHA256withECDSA");
            signer.initSign(keys.getPrivate());
            signer.update(body);
            byte[] signature = value(Der.BIT_STRING, new byte[1], signer.sign());
            return pem("CERTIFICATE", sequence(body, ECDSA_WITH_SHA256, signature))
                    + pem("PRIVATE KEY", keys.getPrivate().getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks P-256", e);
        }
    }

    private static byte[] body(List<String> hosts, KeyPair keys) {
        byte[] name =
                sequence(value(Der.SET, sequence(COMMON_NAME, text(Der.UTF8_STRING, "Warren"))));
        byte[] names = sequence(hosts.stream().map(SelfSigned::altName).toArray(byte[][]::new));
        BigInteger serial = new BigInteger(127, new SecureRandom()).setBit(0);
        return sequence(
                value(VERSION, value(Der.INTEGER, new byte[] {2})),
                value(Der.INTEGER, serial.toByteArray()),
                ECDSA_WITH_SHA256,
                name,
                sequence(
                        text(Der.UTC_TIME, "200101000000Z"),
                        text(Der.GENERALIZED_TIME, "99991231235959Z")),
                name,
                keys.getPublic().getEncoded(),
                value(
                        EXTENSIONS,
                        sequence(sequence(SUBJECT_ALT_NAME, value(Der.OCTET_STRING, names)))));
    }

    private static byte[] altName(String host) {
        IpAddress address = WebSocketUrl.of(host, 1).address();
        return address == null ? text(DNS_NAME, host) : value(IP_ADDRESS, address.toBytes());
    }

    private static byte[] text(int tag, String text) {
        return value(tag, text.getBytes(US_ASCII));
    }

    private static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
