// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.InputStream;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.filter.FilteringParserDelegate;
import tools.jackson.core.filter.TokenFilter;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import warren.agent.machine.container.AccessRule;

/// Selects the fields of Docker's responses that the agent uses. All other fields are skipped
/// without buffering, because an image's labels and commands can have any size.
final class DockerFields extends TokenFilter {
    private static final DockerFields FILTER = new DockerFields();

    private static final Set<String> FIELDS =
            Set.of(
                    "Aliases",
                    "Config",
                    "Driver",
                    "EndpointID",
                    "Error",
                    "HostConfig",
                    "IPAM",
                    "Internal",
                    "DNSNames",
                    "Health",
                    "Links",
                    "NetworkID",
                    "Status",
                    "Id",
                    "Name",
                    "Names",
                    "NetworkSettings",
                    "RestartPolicy",
                    "State",
                    "Subnet",
                    "Paused",
                    "Running",
                    "Restarting",
                    "StopSignal",
                    "StopTimeout",
                    "NetworkMode",
                    "StartedAt",
                    "Mounts",
                    "HostsPath",
                    "ResolvConfPath",
                    "AutoRemove",
                    "VolumesFrom",
                    "MacAddress",
                    "GwPriority",
                    "Source",
                    "Type",
                    "Destination",
                    "RW",
                    "Image",
                    "Pid",
                    "message");

    /// Includes misspellings such as `Warren_share`.
    private static final Pattern WARREN_LABEL =
            Pattern.compile("(?i) *warren([.]|.?(share|allow))");

    /// Objects whose keys are network names or IDs.
    private static final Set<String> MAPS = Set.of("Containers", "Networks");

    private static final TokenFilter ANY =
            new TokenFilter() {
                @Override
                public TokenFilter includeProperty(String name) {
                    return FILTER;
                }
            };

    /// Of a container's labels, only those that Warren uses are read.
    private static final TokenFilter CONTAINER_LABELS =
            new TokenFilter() {
                @Override
                public @Nullable TokenFilter includeProperty(String name) {
                    return isUsedLabel(name) ? FILTER : null;
                }
            };

    /// All of a network's labels and options are read, because they do not come from an image.
    private static final TokenFilter NETWORK =
            new TokenFilter() {
                @Override
                public @Nullable TokenFilter includeProperty(String name) {
                    return name.equals("Labels") || name.equals("Options")
                            ? TokenFilter.INCLUDE_ALL
                            : FILTER.includeProperty(name);
                }
            };

    /// Truncates the values of Warren's labels and options, which can have any size.
    private static final class BoundedLabels extends JsonParserDelegate {
        BoundedLabels(JsonParser parser) {
            super(parser);
        }

        @Override
        public String getString() {
            String name = currentName();
            return name != null && isUsedLabel(name)
                    ? BoundedText.read(delegate)
                    : super.getString();
        }
    }

    private DockerFields() {}

    private static boolean isUsedLabel(String name) {
        return DockerLabels.KNOWN.contains(name)
                || WARREN_LABEL.matcher(name).lookingAt()
                || AccessRule.isMeantForWarren(name);
    }

    @Override
    public @Nullable TokenFilter includeProperty(String name) {
        if (MAPS.contains(name)) {
            return ANY;
        }
        if (name.equals("Labels") || name.equals("Annotations")) {
            return CONTAINER_LABELS;
        }
        if (name.equals("DriverOpts") || name.equals("IPAMConfig") || name.equals("Volumes")) {
            return TokenFilter.INCLUDE_ALL;
        }
        return FIELDS.contains(name) ? this : null;
    }

    /// Reads the response to a request for `path`. Returns a missing node if the body is empty.
    static JsonNode read(String path, InputStream json) {
        TokenFilter filter = path.startsWith("/networks") ? NETWORK : FILTER;
        JsonMapper mapper = JsonMapper.shared();
        try (JsonParser all = new BoundedLabels(mapper.createParser(json));
                JsonParser some =
                        new FilteringParserDelegate(
                                all, filter, TokenFilter.Inclusion.INCLUDE_ALL_AND_PATH, true)) {
            JsonNode read = mapper.readTree(some);
            return read == null ? MissingNode.getInstance() : read;
        }
    }
}
