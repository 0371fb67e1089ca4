// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.engine.cni.CniException.Code;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.DataSet;

/// Refuses keys that are meant for Warren and would have no effect, because ignoring them could
/// leave a container open. Pure.
///
/// In Warren's own plugin entry, every unknown key is refused. Arguments, labels and annotations
/// also serve other programs, so only keys that resemble Warren's are refused there.
final class StrayKeys {
    /// The keys that users may set next to `"type": "warren"`.
    private static final List<String> OWN =
            List.of(
                    NetworkSelection.SUBNET,
                    NetworkSelection.INTERNAL,
                    "dns",
                    AccessRule.OPTION,
                    DataSet.OPTION);

    /// The keys of the specification, those of a whole network in a `.conf` file, and Multus's.
    private static final Set<String> STANDARD =
            Set.of(
                    "cniVersion",
                    "cniVersions",
                    "name",
                    "type",
                    "capabilities",
                    "ipam",
                    "args",
                    "runtimeConfig",
                    "prevResult",
                    "disableCheck",
                    "disableGC",
                    "loadOnlyInlinedPlugins",
                    "deviceID",
                    "pciBusID");

    private static final String RESERVED_PREFIX = "cni.dev/";

    /// The objects in which Warren's options count, besides the plugin entry and `CNI_ARGS`.
    private static final Set<String> WITH_RULE =
            Set.of("capabilities", "runtimeConfig", "args", "args.cni");

    /// The keys of this object are network names.
    private static final String ALIASES = "runtimeConfig.aliases";

    /// CNI's arguments are written like environment variables, and its objects can nest.
    private static final Pattern WARREN_VARIABLE = Pattern.compile("(?is)\\W*warren(_.*)?");

    private static final Pattern BARE_RULE = Pattern.compile("al+ow(s|ed)?");
    private static final Pattern BARE_NETWORK = Pattern.compile("(warren)?(subnets?|internal)");

    private StrayKeys() {}

    static void check(CniCall call) throws CniException {
        for (Map.Entry<String, JsonNode> entry : call.configuration().properties()) {
            String key = entry.getKey();
            // Warren always masquerades.
            boolean holds = key.equals("ipMasq") && entry.getValue().booleanValue(false);
            if (!OWN.contains(key)
                    && !STANDARD.contains(key)
                    && !key.startsWith(RESERVED_PREFIX)
                    && !holds) {
                throw new CniException(
                        Code.UNSUPPORTED_FIELD,
                        "unknown key in the network configuration: \"%s\": %s"
                                .formatted(key, entry.getValue()),
                        "correct or remove it; Warren's keys are " + String.join(", ", OWN));
            }
            if (!key.equals("prevResult")) {
                checkNested(key, entry.getValue());
            }
        }
        for (String key : call.arguments().keySet()) {
            if (!AccessRule.isOption(key) && resemblesOption(key)) {
                throw misplaced(key, "CNI_ARGS");
            }
        }
    }

    private static void checkNested(String path, JsonNode value) throws CniException {
        if (path.equals(ALIASES)) {
            return;
        }
        if (!WITH_RULE.contains(path)) {
            refuse(find(value, StrayKeys::resemblesRule), path);
            return;
        }
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String key = entry.getKey();
            if (!AccessRule.isOption(key) && resemblesOption(key)) {
                throw misplaced(key, path);
            }
            checkNested(path + "." + key, entry.getValue());
        }
        if (value.isArray()) {
            refuse(find(value, StrayKeys::resemblesRule), path);
        }
    }

    /// Checks what a runtime keeps from the plugin: all of a configuration list outside Warren's
    /// entry.
    ///
    /// @param place names the file
    static void checkList(JsonNode list, String place) throws CniException {
        JsonNode top = ((ObjectNode) list).deepCopy().without("plugins");
        refuse(findDirect(top), place);
        refuse(find(top, StrayKeys::resemblesRule), place);
        for (JsonNode plugin : list.path("plugins")) {
            String type = plugin.path("type").stringValue("");
            String entry = "the entry of " + type + " in " + place;
            if (NetworkFile.isChained(type)) {
                refuse(findDirect(plugin), entry);
            }
            // Another vendor's plugin may have an `allow` or a `subnet` of its own.
            if (!type.equals(NetworkFile.NAME)) {
                refuse(find(plugin, StrayKeys::namesWarren), entry);
            }
        }
    }

    /// A label among these that is meant for Warren; null if there is none.
    static @Nullable String findLabel(JsonNode labels) {
        return find(labels, StrayKeys::resemblesRule);
    }

    private static @Nullable String findDirect(JsonNode object) {
        return object.propertyNames().stream()
                .filter(StrayKeys::resemblesOption)
                .findFirst()
                .orElse(null);
    }

    /// Searches at every depth. The conventions write a label as `{"key": …, "value": …}`.
    private static @Nullable String find(JsonNode node, Predicate<String> isStray) {
        for (String key : node.propertyNames()) {
            String name = key.equals("key") ? node.path(key).stringValue("") : key;
            if (isStray.test(name)) {
                return name;
            }
        }
        for (JsonNode child : node) {
            String found = find(child, isStray);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static boolean resemblesOption(String key) {
        return resemblesRule(key) || BARE_NETWORK.matcher(letters(key)).matches();
    }

    private static boolean resemblesRule(String key) {
        return namesWarren(key) || BARE_RULE.matcher(letters(key)).matches();
    }

    private static boolean namesWarren(String key) {
        return AccessRule.isMeantForWarren(key) || WARREN_VARIABLE.matcher(key).matches();
    }

    private static String letters(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    private static void refuse(@Nullable String key, String place) throws CniException {
        if (key != null) {
            throw misplaced(key, place);
        }
    }

    private static CniException misplaced(String key, String place) {
        return new CniException(
                Code.CONFIGURATION,
                "\"" + key + "\" has no effect in " + place,
                "write `warren.allow`, `warren.replica` or `subnet` next to \"type\": \"warren\", or pass one of the first two in CNI_ARGS");
    }
}
