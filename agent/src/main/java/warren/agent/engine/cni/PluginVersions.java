// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs a CNI plugin's `VERSION` command.
final class PluginVersions {
    private static final int TIMEOUT_SECONDS = 10;

    private PluginVersions() {}

    /// The specification versions that the plugin supports; empty if its reply names none.
    ///
    /// @throws IOException if the plugin does not start or does not exit
    static List<String> of(Path plugin) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(plugin.toString());
        builder.environment().put("CNI_COMMAND", "VERSION");
        Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (OutputStream request = process.getOutputStream()) {
            request.write("{\"cniVersion\":\"1.0.0\"}".getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The reference plugins reply without reading the request.
        }
        try (InputStream reply = process.getInputStream()) {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(plugin + " did not reply to VERSION");
            }
            JsonNode versions = JsonMapper.shared().readTree(reply).path("supportedVersions");
            return versions.valueStream().map(JsonNode::asString).toList();
        } catch (JacksonException _) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + plugin, e);
        } finally {
            process.destroyForcibly();
        }
    }
}
