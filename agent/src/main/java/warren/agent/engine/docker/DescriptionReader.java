// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;

/// Reads a container's [Description] from the response to `docker inspect`. Whatever the container
/// does not share is skipped, so that its secrets never reach the rest of the agent.
final class DescriptionReader {
    /// Before Docker 29, Compose's `expose` can leave a range or omit the protocol.
    private static final Pattern PORTS =
            Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?(?:/(tcp|udp|sctp))?");

    private final JsonParser json;
    private final Predicate<String> isShared;
    private final SortedMap<String, String> labels = new TreeMap<>();
    private final SortedMap<String, String> variables = new TreeMap<>();
    private final Set<Description.Port> ports = new LinkedHashSet<>();
    private final WithheldSettings withheld = new WithheldSettings();
    private final MisspeltPrefixes misspelt;
    private String id = "";
    private String name = "";
    private String image = "";
    private boolean checked;
    private long created;

    /// A lower bound on the encoded size of what has been read.
    private int size;

    private DescriptionReader(JsonParser json, ShareLabel share) {
        this.json = json;
        this.isShared = share.matcher();
        this.misspelt = new MisspeltPrefixes(share.prefixes());
    }

    static DescriptionState read(InputStream inspect, ShareLabel share) throws IOException {
        try (JsonParser json = JsonMapper.shared().createParser(inspect)) {
            return new DescriptionReader(json, share).describe(share);
        }
    }

    private DescriptionState describe(ShareLabel share) throws IOException {
        for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
            String path = json.streamReadContext().pathAsPointer().toString();
            if (token == JsonToken.VALUE_STRING) {
                readValue(path);
            } else if (token == JsonToken.PROPERTY_NAME
                    && path.startsWith("/Config/ExposedPorts/")) {
                addPorts(json.currentName());
            }
            if (size > Description.MAX_BYTES) {
                return DescriptionState.read(null);
            }
        }
        if (!id.matches("[0-9a-f]{64}")) {
            throw new IOException("the container has no valid ID");
        }
        var description =
                new Description(
                        id,
                        checked,
                        name,
                        image,
                        share,
                        List.copyOf(ports),
                        labels,
                        List.copyOf(variables.values()),
                        created);
        List<String> needed = withheld.neededBy(description);
        return needed.isEmpty()
                ? DescriptionState.read(EncodedDescription.of(description.encode()))
                        .withMisspelt(misspelt.in(description))
                : new DescriptionState(true, null, needed);
    }

    private void readValue(String path) {
        switch (path) {
            case "/Id" -> id = BoundedText.read(json);
            case "/Created" ->
                    created =
                            Math.max(0, DockerState.time(BoundedText.read(json)).getEpochSecond());
            case "/Name" -> name = BoundedText.read(json).replaceFirst("^/", "");
            case "/Config/Image" -> image = BoundedText.read(json);
            case "/State/Health/Status" -> checked = !BoundedText.read(json).equals("none");
            case String _ when path.startsWith("/Config/Labels/") -> addLabel(json.currentName());
            case String _ when path.startsWith("/Config/Env/") ->
                    addVariable(BoundedText.read(json));
            default -> {}
        }
    }

    private void addLabel(String label) {
        if (isShared.test(label) || ShareLabel.COMPOSE.contains(label)) {
            String value = BoundedText.read(json);
            labels.put(label, value);
            size += label.length() + value.length();
            return;
        }
        withheld.addLabel(label);
        misspelt.addUnshared(label);
        // Otherwise a prefix such as `traefik.http` would publish a container that has opted out.
        if (label.equalsIgnoreCase(WithheldSettings.TRAEFIK_ENABLE)
                && WithheldSettings.isOptOut(BoundedText.read(json))) {
            labels.put(WithheldSettings.TRAEFIK_ENABLE, "false");
        }
    }

    /// As in the container, the last value of a repeated variable wins.
    private void addVariable(String variable) {
        if (isShared.test(variable)) {
            variables.put(variable.split("=", 2)[0], variable);
            size += variable.length();
        } else {
            withheld.addVariable(variable);
            misspelt.addUnshared(variable.split("=", 2)[0]);
        }
    }

    private void addPorts(String exposed) {
        Matcher parts = PORTS.matcher(exposed.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return;
        }
        int first = Integer.parseInt(parts.group(1));
        int last = parts.group(2) == null ? first : Integer.parseInt(parts.group(2));
        for (int number = first; number <= Math.min(last, 65535); number++) {
            ports.add(
                    new Description.Port(
                            number, Objects.requireNonNullElse(parts.group(3), "tcp")));
            size++;
        }
    }
}
