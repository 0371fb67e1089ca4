// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// Everything about a shared container that leaves its node. Immutable.
///
/// ```
/// ID (32) | flags (1) | name | image | warren.share | ports | labels | variables | created
/// port:  number (2) | protocol (1)
/// label: name | value
/// ```
///
/// A varint precedes each list and each UTF-8 string. Readers ignore trailing bytes and unknown
/// flags, so a later release can add fields.
///
/// @param id 64 hexadecimal digits
/// @param checked whether the container has a health check
/// @param variables each as `NAME=VALUE`, sorted
/// @param created seconds since 1970, as a varint that a flag announces; 0 if unknown
public record Description(
        String id,
        boolean checked,
        String name,
        String image,
        ShareLabel share,
        List<Port> ports,
        SortedMap<String, String> labels,
        List<String> variables,
        long created) {
    /// A larger description is not shared. Truncating it could drop the label that requires a
    /// login.
    public static final int MAX_BYTES = 16 << 10;

    private static final int ID_BYTES = 32;
    private static final int CHECKED = 1;
    private static final int HAS_CREATED = 2;

    /// Stands for the label `com.docker.compose.oneoff=False`. Version 0.2.0 did not share that
    /// label, and takes containers for replicas only if their labels are equal.
    private static final int NOT_ONE_OFF = 4;

    private static final Pattern TRAEFIK_SERVICE =
            Pattern.compile("(?i)traefik[.](http|tcp|udp)[.]services[.]");
    private static final Pattern PROXY_LABEL =
            Pattern.compile("traefik[.]|caddy|com[.]github[.]nginx-proxy[.]");
    private static final List<String> PROTOCOLS = List.of("tcp", "udp", "sctp");

    /// An exposed port.
    public record Port(int number, String protocol) {
        @Override
        public String toString() {
            return number + "/" + protocol;
        }
    }

    public List<String> variableNames() {
        return variables.stream().map(it -> it.split("=", 2)[0]).toList();
    }

    /// Whether the container tells Traefik, Caddy or nginx-proxy to send it requests.
    boolean hasRoutes() {
        boolean traefik =
                !"false".equalsIgnoreCase(labels.get("traefik.enable"))
                        && labels.keySet().stream().anyMatch(it -> it.startsWith("traefik."));
        return traefik
                || labels.keySet().stream().anyMatch(it -> it.startsWith("caddy"))
                || variables.stream().anyMatch(it -> it.startsWith("VIRTUAL_HOST"));
    }

    /// Omits the creation time if it would make the description too large to share.
    public byte[] encode() {
        byte[] bytes = encode(created != 0);
        return bytes.length <= MAX_BYTES ? bytes : encode(false);
    }

    private byte[] encode(boolean withCreated) {
        int flags =
                (checked ? CHECKED : 0)
                        | (withCreated ? HAS_CREATED : 0)
                        | (hasOneOffFlag() ? NOT_ONE_OFF : 0);
        WireWriter out = new WireWriter().put(HexFormat.of().parseHex(id)).u8(flags);
        Stream.of(name, image, share.text()).forEach(it -> write(out, it));
        out.varint(ports.size());
        ports.forEach(it -> out.u16(it.number).u8(PROTOCOLS.indexOf(it.protocol)));
        out.put(encodeSettings(labels));
        if (withCreated) {
            out.varint(created);
        }
        return out.toBytes();
    }

    private boolean hasOneOffFlag() {
        return Objects.equals(labels.get(ShareLabel.COMPOSE_ONE_OFF), "False")
                && !share.matcher().test(ShareLabel.COMPOSE_ONE_OFF);
    }

    /// Version 0.2.0 shares neither the creation time nor the one-off label.
    ServiceId service() {
        return ServiceId.of(
                labels.getOrDefault(ShareLabel.COMPOSE_PROJECT, ""),
                labels.getOrDefault(ShareLabel.COMPOSE_SERVICE, ""),
                labels.getOrDefault(ShareLabel.COMPOSE_ONE_OFF, created == 0 ? "False" : ""),
                name);
    }

    /// What makes containers interchangeable for a proxy: the labels, the variables, and the image
    /// without its registry and tag. Different services may share the same single label, as for
    /// Prometheus. The image and the Compose names do not matter if a label names the Traefik
    /// service.
    byte[] encodeConfiguration() {
        WireWriter out = new WireWriter();
        SortedMap<String, String> relevant = new TreeMap<>(labels);
        if (namesTraefikService()) {
            relevant.remove(ShareLabel.COMPOSE_PROJECT);
            relevant.remove(ShareLabel.COMPOSE_SERVICE);
        } else {
            write(out, image.substring(image.lastIndexOf('/') + 1).split("[:@]", 2)[0]);
        }
        return out.put(encodeSettings(relevant)).toBytes();
    }

    /// What makes containers interchangeable for a reverse proxy, even if they share different
    /// labels with other programs. Traefik derives a service from the container's names unless a
    /// label names the service.
    byte[] encodeRoutes() {
        boolean traefikUsesNames =
                labels.keySet().stream().anyMatch(it -> it.startsWith("traefik."))
                        && !namesTraefikService();
        if (!hasRoutes() || traefikUsesNames) {
            return encodeConfiguration();
        }
        SortedMap<String, String> routes = new TreeMap<>(labels);
        routes.keySet().removeIf(it -> !PROXY_LABEL.matcher(it).lookingAt());
        return encodeSettings(routes);
    }

    private boolean namesTraefikService() {
        return labels.keySet().stream().anyMatch(it -> TRAEFIK_SERVICE.matcher(it).lookingAt());
    }

    private byte[] encodeSettings(SortedMap<String, String> selected) {
        SortedMap<String, String> written = new TreeMap<>(selected);
        if (hasOneOffFlag()) {
            written.remove(ShareLabel.COMPOSE_ONE_OFF);
        }
        WireWriter out = new WireWriter().varint(written.size());
        written.forEach(
                (label, value) -> {
                    write(out, label);
                    write(out, value);
                });
        out.varint(variables.size());
        variables.forEach(it -> write(out, it));
        return out.toBytes();
    }

    private static void write(WireWriter out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.varint(bytes.length).put(bytes);
    }

    /// Null if the bytes are malformed.
    static @Nullable Description parse(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        String id = HexFormat.of().formatHex(in.take(ID_BYTES));
        int flags = in.u8();
        boolean checked = (flags & CHECKED) != 0;
        String name = text(in);
        String image = text(in);
        ShareLabel share = new ShareLabel(text(in));
        List<Port> ports = new ArrayList<>();
        for (int left = length(in); left > 0; left--) {
            int number = in.u16();
            int protocol = in.u8();
            if (protocol < PROTOCOLS.size()) {
                ports.add(new Port(number, PROTOCOLS.get(protocol)));
            }
        }
        SortedMap<String, String> labels = new TreeMap<>();
        for (int left = length(in); left > 0; left--) {
            labels.put(text(in), text(in));
        }
        if ((flags & NOT_ONE_OFF) != 0) {
            labels.put(ShareLabel.COMPOSE_ONE_OFF, "False");
        }
        List<String> variables = new ArrayList<>();
        for (int left = length(in); left > 0; left--) {
            variables.add(text(in));
        }
        long created = (flags & HAS_CREATED) == 0 ? 0 : in.varint();
        return in.failed()
                ? null
                : new Description(
                        id, checked, name, image, share, ports, labels, variables, created);
    }

    private static String text(WireReader in) {
        return new String(in.take(length(in)), UTF_8);
    }

    private static int length(WireReader in) {
        long length = in.varint();
        if (length < 0 || length > in.remaining()) {
            in.fail();
            return 0;
        }
        return (int) length;
    }

    /// Omits the labels and variables, which may hold passwords.
    @Override
    public String toString() {
        return "description of " + name;
    }
}
