// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Accepts a server's certificate if it has the expected fingerprint, or if the system trusts it
/// for the host, as under TLS inspection.
final class ServerTrust extends X509ExtendedTrustManager {
    /// The system's certificate authorities on Debian, RHEL, openSUSE and Alpine. The bundled
    /// runtime has its own list, which lacks those that an administrator has added.
    static final List<Path> SYSTEM_BUNDLES =
            Stream.of(
                            "/etc/ssl/certs/ca-certificates.crt",
                            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                            "/etc/ssl/ca-bundle.pem",
                            "/etc/ssl/cert.pem")
                    .map(Path::of)
                    .toList();

    private static final int MAX_ISSUER_LENGTH = 100;

    private final @Nullable String fingerprint;
    private final List<Path> bundles;

    /// @param bundles candidate CA bundle files; only the first file that exists is used
    ServerTrust(@Nullable String fingerprint, List<Path> bundles) {
        this.fingerprint = fingerprint;
        this.bundles = bundles;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        String actual = ServerCertificate.fingerprint(chain[0]);
        if (actual.equals(fingerprint)) {
            return;
        }
        try {
            system().checkServerTrusted(chain, authType, socket);
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(
                    "untrusted certificate issued by %s: %s, and %s; it has #%s"
                            .formatted(
                                    printable(chain[0].getIssuerX500Principal().getName()),
                                    fingerprint == null
                                            ? "no fingerprint was given"
                                            : "the URL has another fingerprint",
                                    reason(e),
                                    actual),
                    e);
        }
    }

    private static String reason(Exception e) {
        String message = printable(String.valueOf(e.getMessage()));
        return message.startsWith("PKIX path building failed")
                ? "this system does not trust the issuer"
                : "this system rejects it: " + message;
    }

    /// Truncates and sanitizes text for an error message, because the server controls the text.
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_ISSUER_LENGTH))
                .replaceAll("[^\\w .,=:*@()/-]", "?");
    }

    /// Reads the file each time, so that a new authority needs no restart.
    private X509ExtendedTrustManager system() throws GeneralSecurityException, IOException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        for (Path bundle : bundles.stream().filter(Files::exists).limit(1).toList()) {
            for (X509Certificate each :
                    ServerCertificate.parseBundle(Files.readString(bundle, ISO_8859_1))) {
                authorities.setCertificateEntry(Integer.toString(authorities.size()), each);
            }
        }
        if (authorities.size() == 0) {
            throw new CertificateException("ca-certificates is not installed");
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(authorities);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw unused();
    }

    private static CertificateException unused() {
        return new CertificateException("only for client sockets");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
