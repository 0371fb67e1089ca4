// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.tunnel.files.ServiceFiles;

/// The configuration that the agent passes to the WebSocket process, in a file that only those
/// two can read. Replacing the file changes the settings, and removing it stops the process.
/// `toString` omits the secrets.
///
/// @param server null unless this node is an entry point
/// @param entries the entry points to connect to, each under its [Loopback] number and with URLs to
///     try in turn
/// @param secret from which this node derives its token for each entry point
public record ProcessSettings(
        int tunnelPort,
        int relayPort,
        ProbePorts probes,
        @Nullable Server server,
        Map<Long, List<WebSocketUrl>> entries,
        ProxySettings proxies,
        UUID secret) {
    public static final String FILE = "settings";

    private static final String ENTRY = "entry.";

    /// @param allowsPlain whether the listener also accepts connections without TLS, from a reverse
    ///     proxy
    /// @param pem see [ServerCertificate#parse]
    public record Server(Endpoint address, int joinPort, boolean allowsPlain, String pem) {
        @Override
        public String toString() {
            return address.toString();
        }
    }

    public ProcessSettings {
        entries = Map.copyOf(entries);
    }

    /// @throws java.nio.file.NoSuchFileException if the file is missing, which tells the process to
    ///     stop
    public static ProcessSettings load(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return parse(Files.readString(file), file);
    }

    /// @param file the source of the text, for error messages
    static ProcessSettings parse(String text, Path file) throws IOException {
        Properties all = new Properties();
        try {
            all.load(new StringReader(text));
            return new ProcessSettings(
                    Integer.parseInt(required(all, "tunnel-port")),
                    Integer.parseInt(required(all, "relay-port")),
                    probes(all),
                    all.containsKey("address") ? server(all) : null,
                    entries(all),
                    new ProxySettings(required(all, "proxy"), required(all, "no-proxy")),
                    UUID.fromString(required(all, "secret")));
        } catch (IllegalArgumentException _) { // its message may quote a secret
            throw new IOException(file + " is damaged");
        }
    }

    private static ProbePorts probes(Properties all) {
        return new ProbePorts(
                Integer.parseInt(required(all, "probe-port")),
                Integer.parseInt(required(all, "relay-probe-port")),
                Integer.parseInt(required(all, "probe-magic")));
    }

    private static Server server(Properties all) {
        return new Server(
                Endpoint.of(
                        IpAddress.parse(required(all, "address")),
                        Integer.parseInt(required(all, "port"))),
                Integer.parseInt(required(all, "join-port")),
                Boolean.parseBoolean(required(all, "plain")),
                required(all, "pem"));
    }

    private static Map<Long, List<WebSocketUrl>> entries(Properties all) {
        Map<Long, List<WebSocketUrl>> entries = new HashMap<>();
        for (String key : all.stringPropertyNames()) {
            if (key.startsWith(ENTRY)) {
                entries.put(
                        Long.valueOf(key.substring(ENTRY.length())),
                        Stream.of(required(all, key).split(" ", -1))
                                .map(WebSocketUrl::parse)
                                .toList());
            }
        }
        return entries;
    }

    private static String required(Properties all, String key) {
        if (!all.containsKey(key)) {
            throw new IllegalArgumentException(key);
        }
        return Objects.requireNonNull(all.getProperty(key));
    }

    /// The port that receives the probes that are addressed to the tunnel's or the relay's port.
    int probePort(int shared) {
        int own = shared == tunnelPort ? probes.tunnel() : probes.relay();
        return own == 0 ? shared : own;
    }

    /// The inverse of [#probePort]. Other ports are returned unchanged.
    int sharedPort(int source) {
        if (source == probePort(tunnelPort)) {
            return tunnelPort;
        }
        return source == probePort(relayPort) ? relayPort : source;
    }

    public void save(Path directory) throws IOException {
        Properties all = new Properties();
        all.setProperty("tunnel-port", Integer.toString(tunnelPort));
        all.setProperty("relay-port", Integer.toString(relayPort));
        all.setProperty("probe-port", Integer.toString(probes.tunnel()));
        all.setProperty("relay-probe-port", Integer.toString(probes.relay()));
        all.setProperty("probe-magic", Integer.toString(probes.magic()));
        all.setProperty("proxy", proxies.proxy());
        all.setProperty("no-proxy", proxies.noProxy());
        all.setProperty("secret", secret.toString());
        if (server != null) {
            all.setProperty("address", server.address.address().toString());
            all.setProperty("port", Integer.toString(server.address.port()));
            all.setProperty("join-port", Integer.toString(server.joinPort));
            all.setProperty("plain", Boolean.toString(server.allowsPlain));
            all.setProperty("pem", server.pem);
        }
        entries.forEach(
                (number, urls) ->
                        all.setProperty(
                                ENTRY + number,
                                urls.stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(" "))));
        StringWriter text = new StringWriter();
        all.store(text, null);
        ServiceFiles.replace(directory, FILE, text.toString());
    }

    @Override
    public String toString() {
        return "Settings[server=" + server + ", entries=" + entries + "]";
    }
}
