// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.OverlayNetwork;

/// JSON is written with single quotes here.
class StrayKeysTest {
    @TempDir Path root;

    private static CniCall call(String fields, String arguments) {
        return new CniCall(
                Map.of("CNI_ARGS", arguments),
                JsonMapper.shared().readTree(("{" + fields + "}").replace('\'', '"')));
    }

    private static void assertRefused(String key, CniCall call) {
        String message =
                assertThrows(CniException.class, () -> StrayKeys.check(call), call::toString)
                        .message();
        assertTrue(message.contains(key), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "allow",
                "ALLOW",
                "warren_allow",
                "Warren.Allow",
                "warrenAllow",
                "wraren.allow",
                "waren.alow",
                "warren.deny",
                "warren",
                "io.warren/allow",
                " warren.allow"
            })
    void aMisspeltRuleIsRefusedEverywhere(String key) {
        for (String place :
                List.of(
                        "'%s':'web'",
                        "'args':{'%s':'web'}",
                        "'args':{'cni':{'%s':'web'}}",
                        "'runtimeConfig':{'%s':'web'}",
                        "'capabilities':{'%s':true}",
                        "'args':{'cni':{'labels':[{'key':'%s','value':'web'}]}}")) {
            assertRefused(key, call(place.formatted(key), ""));
        }
        assertRefused(key, call("", "IgnoreUnknown=1;" + key + "=web"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'dns':{'warren.allow':'web'}",
                "'args':{'labels':{'warren.allow':'web'}}",
                "'args':[{'warren.allow':'web'}]",
                "'args':{'cni':{'labels':[{'key':'warren.allow','value':'web'}]}}",
                "'runtimeConfig':{'io.kubernetes.cri.pod-annotations':{'warren.allow':'web'}}"
            })
    void aRuleInAPlaceWithoutEffectIsRefused(String fields) {
        assertRefused("warren.allow", call(fields, ""));
    }

    @Test
    void aMisspeltOrMisplacedRestrictionIsRefused() {
        assertRefused("subnets", call("'subnets':['10.100.200.0/24']", ""));
        assertRefused("ipMasq", call("'ipMasq':false", ""));
        assertRefused("subnet", call("'args':{'cni':{'subnet':'10.100.200.0/24'}}", ""));
        assertRefused("SUBNET", call("", "SUBNET=10.100.200.0/24"));
    }

    @Test
    void theKeysOfRuntimesAreAccepted() {
        CniCall call =
                call(
                        """
                        'cniVersion':'1.1.0','name':'warren','type':'warren','ipam':{},'ipMasq':true,'disableCheck':true,
                        'warren.allow':'web','subnet':'10.100.200.0/24','dns':{'search':['warren.internal']},
                        'capabilities':{'ips':true,'warren.allow':true},'cni.dev/valid-attachments':[],'prevResult':{'allow':1},
                        'args':{'cni':{'warren.allow':'web','labels':[{'key':'app','value':'warren'}]}},
                        'runtimeConfig':{'aliases':{'warren':['db']},'portMappings':[{'hostPort':80}],'cgroupPath':'/a',
                          'ipRanges':[[{'subnet':'10.1.0.0/24'}]],'io.kubernetes.cri.pod-annotations':{'kubernetes.io/config.seen':'x'}}
                        """,
                        "IgnoreUnknown=1;K8S_POD_NAME=warren.allow;K8S_POD_UID=1;MAC=02:00:00:00:00:01;NERDCTL_CNI_DHCP_HOSTNAME=db;warren.allow=web");

        assertDoesNotThrow(() -> StrayKeys.check(call));
    }

    private void checkFile(String directory, String top, String next)
            throws IOException, CniException {
        Path file =
                Files.createDirectories(root.resolve("etc/cni/net.d/" + directory))
                        .resolve("db.conflist");
        Files.writeString(
                file,
                "{%s'name':'db','plugins':[{'type':'warren','warren.allow':'web'},{%s}]}"
                        .formatted(top, next)
                        .replace('\'', '"'));
        try {
            assertDoesNotThrow(() -> new ConfigurationDirectory(root).checkKeys("other"));
            new ConfigurationDirectory(root).checkKeys("db");
        } finally {
            Files.delete(file);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "namespace"})
    void aKeyOutsideWarrensEntryIsFoundInTheFile(String directory) throws Exception {
        for (String key :
                List.of(
                        "'warren.allow':'web',",
                        "'allow':'web',",
                        "'subnet':'10.100.200.0/24',",
                        "'args':{'warren.allow':'web'},")) {
            assertThrows(
                    CniException.class, () -> checkFile(directory, key, "'type':'portmap'"), key);
            assertThrows(
                    CniException.class,
                    () -> checkFile(directory, "", key + "'type':'portmap'"),
                    key);
        }
        assertThrows(
                CniException.class,
                () -> checkFile(directory, "", "'type':'filter','warren.allow':'web'"));
        checkFile(
                directory,
                "'disableCheck':true,'nerdctlLabels':{'a':'b'},",
                "'type':'filter','allow':[],'subnet':''");
    }

    @Test
    void randomConfigurationsCauseOnlyRefusals() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < 5000; i++) {
            var call = new CniCall(Map.of(), object(random, 4));
            assertDoesNotThrow(() -> checkAll(call), () -> "seed " + seed + ": " + call);
        }
    }

    private static List<CniException> checkAll(CniCall call) {
        List<CniException> refusals = new ArrayList<>();
        for (int check = 0; check < 3; check++) {
            try {
                switch (check) {
                    case 0 -> StrayKeys.check(call);
                    case 1 -> StrayKeys.checkList(call.configuration(), "file");
                    default ->
                            new NetworkSelection(OverlayNetwork.DEFAULT, NetworkTable.EMPTY)
                                    .select(call);
                }
            } catch (CniException e) {
                refusals.add(e);
            }
        }
        return refusals;
    }

    private static final List<String> WORDS =
            List.of(
                    "args",
                    "cni",
                    "runtimeConfig",
                    "plugins",
                    "type",
                    "key",
                    "name",
                    "subnet",
                    "internal",
                    "warren.allow",
                    "",
                    "\ud800",
                    "::/0");

    private static ObjectNode object(Random random, int depth) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (int left = random.nextInt(3); left > 0; left--) {
            object.set(WORDS.get(random.nextInt(WORDS.size())), value(random, depth - 1));
        }
        return object;
    }

    private static JsonNode value(Random random, int depth) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (random.nextInt(depth > 0 ? 6 : 3)) {
            case 0 -> nodes.nullNode();
            case 1 -> nodes.numberNode(1);
            case 2 -> nodes.stringNode(WORDS.get(random.nextInt(WORDS.size())));
            case 3 -> nodes.arrayNode().add(value(random, depth - 1));
            default -> object(random, depth);
        };
    }
}
