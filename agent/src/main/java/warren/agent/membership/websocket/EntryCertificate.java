// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.net.WebSocketUrl;
import warren.websocket.SelfSigned;
import warren.websocket.ServerCertificate;

/// An entry point's certificate and key: the configured files, or a generated pair. Not
/// thread-safe.
final class EntryCertificate {
    private static final Logger LOG = System.getLogger(EntryCertificate.class.getName());

    private static final int MAX_BYTES = 64 << 10;

    private final AgentConfig config;
    private final StateDirectory state;
    private String pem = "";
    private String fingerprint = "";

    EntryCertificate(AgentConfig config, StateDirectory state) {
        this.config = config;
        this.state = state;
    }

    /// Reads the configured files again. After a failure the previous certificate stays.
    ///
    /// @param host the name for a generated certificate
    void refresh(String host) throws IOException {
        Path file = config.get(Settings.WEBSOCKET_CERTIFICATE).orElse(null);
        Path key = config.get(Settings.WEBSOCKET_KEY).orElse(null);
        if (file != null) {
            String next = read(file) + "\n" + (key == null ? "" : read(key));
            try {
                use(next);
            } catch (IOException e) {
                throw new IOException(
                        file + (key == null ? "" : " and " + key) + ": " + e.getMessage(), e);
            }
        } else if (pem.isEmpty()) {
            String saved = saved();
            use(saved == null ? generate(host) : saved);
        }
    }

    private void use(String next) throws IOException {
        if (!next.equals(pem)) {
            fingerprint = ServerCertificate.parse(next).fingerprint();
            pem = next;
        }
    }

    private static String read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file) || Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " is missing, unreadable or no PEM file");
        }
        return Files.readString(file, ISO_8859_1);
    }

    /// Null if a new one is needed. That invalidates invitations, so a change of the node's own
    /// addresses is no reason.
    private @Nullable String saved() throws IOException {
        byte[] file = state.read(NodeFiles.CERTIFICATE);
        if (file == null) {
            return null;
        }
        String text = new String(file, ISO_8859_1);
        WebSocketUrl configured = config.get(Settings.WEBSOCKET_URL).orElse(null);
        try {
            List<String> hosts = ServerCertificate.parse(text).hosts();
            return configured == null || hosts.contains(configured.host()) ? text : null;
        } catch (IOException _) {
            LOG.log(Level.WARNING, "replacing the damaged {0}", state.path(NodeFiles.CERTIFICATE));
            return null;
        }
    }

    private String generate(String host) throws IOException {
        String generated = SelfSigned.generate(List.of(host));
        state.write(NodeFiles.CERTIFICATE, generated.getBytes(ISO_8859_1));
        return generated;
    }

    String pem() {
        return pem;
    }

    String fingerprint() {
        return fingerprint;
    }
}
