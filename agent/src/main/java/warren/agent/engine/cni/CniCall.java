// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.engine.cni.CniException.Code;
import warren.agent.machine.container.PortMapping;
import warren.control.MalformedJsonException;

/// One call from a container runtime: the `CNI_*` variables and the network configuration.
/// Immutable.
///
/// @param configuration a JSON object
/// @param ports those that Warren has to publish itself, because no plugin follows it
record CniCall(Map<String, String> variables, JsonNode configuration, List<PortMapping> ports) {
    /// The supported versions of the specification, oldest first.
    static final List<String> VERSIONS = List.of("0.3.1", "0.4.0", "1.0.0", "1.1.0");

    /// The syntax of network names and container IDs.
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9_.-]*";

    private static final String INTERFACE = "(?![.]{1,2}$)[^/:\\s]{1,15}";

    /// `VERSION` is omitted because the launcher handles it.
    enum Command {
        ADD("0.3.1"),
        DEL("0.3.1"),
        CHECK("0.4.0"),
        STATUS("1.1.0"),
        GC("1.1.0");

        /// The version of the specification that introduced the command.
        private final String since;

        Command(String since) {
            this.since = since;
        }

        private List<String> required() {
            return switch (this) {
                case ADD, CHECK -> List.of("CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME");
                case DEL -> List.of("CNI_CONTAINERID", "CNI_IFNAME");
                case STATUS -> List.of();
                case GC -> List.of("CNI_PATH");
            };
        }
    }

    CniCall(Map<String, String> variables, JsonNode configuration) {
        this(variables, configuration, List.of());
    }

    CniCall publishing(List<PortMapping> next) {
        return new CniCall(variables, configuration, next);
    }

    /// Parses the launcher's request: `NAME=VALUE` for each variable, an empty field, and the
    /// plugin's standard input, separated by NUL bytes.
    static CniCall parse(byte[] request) throws CniException {
        Map<String, String> variables = new HashMap<>();
        int at = 0;
        while (true) {
            int end = at;
            while (end < request.length && request[end] != 0) {
                end++;
            }
            if (end == request.length) {
                throw new CniException(
                        Code.INPUT_OUTPUT, "the plugin's request is truncated", null);
            }
            if (end == at) {
                byte[] input = Arrays.copyOfRange(request, end + 1, request.length);
                return new CniCall(Map.copyOf(variables), configuration(input));
            }
            String variable = new String(request, at, end - at, StandardCharsets.UTF_8);
            int equals = variable.indexOf('=');
            variables.put(
                    variable.substring(0, Math.max(equals, 0)), variable.substring(equals + 1));
            at = end + 1;
        }
    }

    private static JsonNode configuration(byte[] input) throws CniException {
        String problem = "expected a JSON object";
        try {
            JsonNode configuration = JsonMapper.shared().readTree(input);
            if (configuration.isObject()) {
                return configuration;
            }
        } catch (JacksonException e) {
            problem = String.valueOf(MalformedJsonException.of(e).getMessage());
        }
        throw new CniException(
                Code.MALFORMED,
                "invalid network configuration on standard input: " + problem,
                "correct the file in /etc/cni/net.d");
    }

    static boolean isName(String text) {
        return text.matches(NAME);
    }

    private String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    /// The requested version; the newest if that is missing or unsupported.
    String version() {
        String version = configuration.path("cniVersion").stringValue("");
        return VERSIONS.contains(version) ? version : VERSIONS.getLast();
    }

    boolean isBefore(String version) {
        return VERSIONS.indexOf(version()) < VERSIONS.indexOf(version);
    }

    String network() {
        return configuration.path("name").stringValue("");
    }

    String container() {
        return variable("CNI_CONTAINERID");
    }

    String netns() {
        return variable("CNI_NETNS");
    }

    String ifname() {
        return variable("CNI_IFNAME");
    }

    /// Returns the command after validating its variables, the network name and the version.
    Command command() throws CniException {
        Command command = named(variable("CNI_COMMAND"));
        requireVariables(command);
        if (!isName(network())) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "invalid network name: \"" + network() + "\"",
                    "set `name` in the network configuration to letters, digits and _.-");
        }
        requireVersion(command);
        return command;
    }

    private static Command named(String name) throws CniException {
        for (Command command : Command.values()) {
            if (command.name().equals(name)) {
                return command;
            }
        }
        throw new CniException(
                Code.VARIABLES,
                name.isEmpty() ? "CNI_COMMAND is missing" : "CNI_COMMAND is unknown: " + name,
                "container runtimes start this program; to attach manually, use `warren attach`");
    }

    private void requireVariables(Command command) throws CniException {
        List<String> missing = new ArrayList<>(command.required());
        missing.removeIf(name -> !variable(name).isEmpty());
        if (!missing.isEmpty()) {
            throw new CniException(
                    Code.VARIABLES,
                    command + " needs " + String.join(" and ", missing),
                    "the container runtime has to set it");
        }
        requireSyntax(command, "CNI_CONTAINERID", NAME, "letters, digits and _.-");
        requireSyntax(
                command, "CNI_IFNAME", INTERFACE, "at most 15 characters, none of them / or :");
    }

    private void requireSyntax(Command command, String name, String pattern, String expected)
            throws CniException {
        if (command.required().contains(name) && !variable(name).matches(pattern)) {
            throw new CniException(
                    Code.VARIABLES,
                    name + " cannot be \"" + variable(name) + "\"",
                    "use " + expected);
        }
    }

    private void requireVersion(Command command) throws CniException {
        String version = configuration.path("cniVersion").stringValue("");
        if (!VERSIONS.contains(version)) {
            throw new CniException(
                    Code.VERSION,
                    version.isEmpty()
                            ? "the network configuration has no cniVersion"
                            : "CNI version " + version + " is not supported",
                    "set cniVersion to one of " + String.join(", ", VERSIONS));
        }
        if (isBefore(command.since)) {
            throw new CniException(
                    Code.VERSION,
                    "CNI version " + version + " has no " + command,
                    "set cniVersion to " + command.since + " or newer");
        }
    }

    /// The value of a key in `CNI_ARGS`; null if it is absent.
    @Nullable String argument(String name) throws CniException {
        return arguments().get(name);
    }

    Map<String, String> arguments() throws CniException {
        Map<String, String> found = new HashMap<>();
        for (String pair : variable("CNI_ARGS").split(";", -1)) {
            int equals = pair.indexOf('=');
            if (equals <= 0 && !pair.isEmpty()) {
                throw new CniException(
                        Code.VARIABLES, "invalid entry in CNI_ARGS: " + pair, "write NAME=VALUE");
            }
            if (equals > 0) {
                found.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        return found;
    }
}
