// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import warren.net.WebSocketUrl;

/// An entry point's certificate chain and its RSA or ECDSA key. Immutable.
public final class ServerCertificate {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z ]{1,40})-----([A-Za-z0-9+/=\\s]*+)-----END \\1-----");
    private static final byte[] RSA = Der.sequence(Der.oid("2a864886f70d010101"), Der.value(0x05));
    private static final byte[] EC_KEY = Der.oid("2a8648ce3d0201");

    private final List<X509Certificate> chain;
    private final PrivateKey key;

    private ServerCertificate(List<X509Certificate> chain, PrivateKey key) {
        this.chain = chain;
        this.key = key;
    }

    /// @param pem the chain, leaf first, and an unencrypted key in PKCS #8, PKCS #1 or SEC 1
    /// @throws IOException if `pem` is invalid. The message never quotes `pem`, which contains the
    ///     private key
    public static ServerCertificate parse(String pem) throws IOException {
        List<MatchResult> blocks = BLOCK.matcher(pem).results().toList();
        List<X509Certificate> chain = new ArrayList<>();
        for (MatchResult block : blocks) {
            if (block.group(1).equals("CERTIFICATE")) {
                chain.add(certificate(block));
            }
        }
        if (chain.isEmpty()) {
            throw new IOException("no PEM certificate");
        }
        for (MatchResult block : blocks) {
            if (block.group(1).matches("(RSA |EC )?PRIVATE KEY")) {
                return new ServerCertificate(chain, key(block, chain.getFirst().getPublicKey()));
            }
        }
        throw new IOException("no unencrypted PEM private key");
    }

    /// The certificates of a bundle that the JDK can parse. It rejects some that OpenSSL accepts.
    static List<X509Certificate> parseBundle(String pem) {
        List<X509Certificate> usable = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(pem).results().toList()) {
            try {
                usable.add(certificate(block));
            } catch (IOException _) {
                // The other authorities still count.
            }
        }
        return usable;
    }

    private static X509Certificate certificate(MatchResult block) throws IOException {
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException("a certificate is damaged", e);
        }
    }

    private static PrivateKey key(MatchResult block, PublicKey expected) throws IOException {
        String algorithm = expected.getAlgorithm();
        if (!List.of("RSA", "EC").contains(algorithm)) {
            throw new IOException("the certificate is neither for RSA nor for ECDSA");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            byte[] pkcs8 = block.group(1).equals("PRIVATE KEY") ? der : wrap(der, expected);
            PrivateKey key =
                    KeyFactory.getInstance(algorithm)
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            if (isPair(key, expected)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            // Reported below, without a message that might quote the key.
        }
        throw new IOException("the key is damaged or does not belong to the first certificate");
    }

    /// Turns a PKCS #1 or SEC 1 key into PKCS #8, the only form that the JDK reads.
    private static byte[] wrap(byte[] key, PublicKey expected)
            throws GeneralSecurityException, IOException {
        byte[] algorithm = RSA;
        if (expected instanceof ECPublicKey ec) {
            AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
            curve.init(ec.getParams());
            algorithm = Der.sequence(EC_KEY, curve.getEncoded());
        }
        return Der.sequence(
                Der.value(Der.INTEGER, new byte[1]), algorithm, Der.value(Der.OCTET_STRING, key));
    }

    private static boolean isPair(PrivateKey key, PublicKey expected)
            throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(
                        expected instanceof ECPublicKey ? "SHA256withECDSA" : "SHA256withRSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(expected);
        return signature.verify(signed);
    }

    /// See [WebSocketUrl#fingerprint].
    public String fingerprint() {
        return fingerprint(chain.getFirst());
    }

    static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The hosts of a [SelfSigned] certificate, in the form of [WebSocketUrl#host].
    public List<String> hosts() throws IOException {
        try {
            Collection<List<?>> names = chain.getFirst().getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(it -> WebSocketUrl.of(String.valueOf(it.get(1)), 1).host())
                            .toList();
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException("the certificate has an invalid name", e);
        }
    }

    SSLSocketFactory socketFactory() throws IOException {
        try {
            // Unlike PKCS #12, this format spends no time on deriving keys from the password.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("server", key, new char[0], chain.toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[0], null);
            context.getServerSessionContext().setSessionCacheSize(1024);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificate: " + e.getMessage(), e);
        }
    }
}
