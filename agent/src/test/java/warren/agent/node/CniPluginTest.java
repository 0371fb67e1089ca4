// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.Agent;
import warren.agent.base.api.CniResponse;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.ContainerLink;
import warren.control.AttachRequest;
import warren.control.ContainerStatus;
import warren.control.NetworkRequest;
import warren.control.Routes;
import warren.net.IpPrefix;

/// The rules of the CNI specification 1.1.0 for plugins, each checked by a test that quotes it. A
/// real agent answers, on a machine in memory.
class CniPluginTest extends PluginTest {
    private static final String NETNS = "/run/netns/web";
    private static final int VERSION = 1;
    private static final int FIELD = 2;
    private static final int UNKNOWN = 3;
    private static final int VARIABLES = 4;
    private static final int FAILED = 5;
    private static final int MALFORMED = 6;
    private static final int CONFIGURATION = 7;
    private static final int LATER = 11;
    private static final int UNAVAILABLE = 50;
    private static final int CUT_OFF = 51;
    private static final int CONTAINER = 100;

    @BeforeEach
    void start() {
        agent.host().containers().add(NETNS, 1);
        agent.host().containers().add("/run/netns/other", 2);
    }

    /// A call for the container `web`, which tests change.
    private final class Call {
        private final Map<String, String> variables = new LinkedHashMap<>();
        private ObjectNode configuration =
                json("{\"cniVersion\":\"1.1.0\",\"name\":\"warren\",\"type\":\"warren\"}");

        Call(String command) {
            with("CNI_COMMAND", command).with("CNI_CONTAINERID", "web").with("CNI_NETNS", NETNS);
            with("CNI_IFNAME", "eth0").with("CNI_PATH", "/opt/cni/bin");
        }

        Call with(String variable, String value) {
            variables.put(variable, value);
            return this;
        }

        Call set(String field, String value) {
            configuration.set(field, JsonMapper.shared().readTree(value));
            return this;
        }

        Call version(String version) {
            return set("cniVersion", "\"" + version + "\"");
        }

        JsonNode succeed() {
            CniResponse answer = answer(configuration.toString());
            String text = answer.json();
            assertTrue(answer.isDone(), text);
            return text.isEmpty() ? json("{}") : json(text);
        }

        /// @param words that the message or its advice must contain
        void fail(int code, String... words) {
            fail(configuration.toString(), code, words);
        }

        void fail(String input, int code, String... words) {
            CniResponse answer = answer(input);
            String text = answer.json();
            assertFalse(answer.isDone(), text);
            assertEquals(code, json(text).path("code").intValue(), text);
            for (String word : words) {
                assertTrue(text.contains(word), text);
            }
        }

        private CniResponse answer(String input) {
            StringBuilder request = new StringBuilder();
            variables.forEach((name, value) -> request.append(name + "=" + value + "\0"));
            request.append('\0').append(input);
            return agent.daemon().cni(request.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text);
    }

    private Call call(String command) {
        return new Call(command);
    }

    private List<ContainerStatus> containers() {
        return agent.status().containers();
    }

    private String address() {
        return containers().getFirst().address();
    }

    private long inUse() throws IOException {
        agents.pass(Duration.ofSeconds(1)); // the report follows soon after a DEL
        return agent.daemon().call(Routes.ADDRESSES).owners().getFirst().prefixes().stream()
                .mapToLong(prefix -> prefix.inUse() == null ? 0 : prefix.inUse())
                .sum();
    }

    /// "If the CNI plugin is successful, it must output a result structure on standard out."
    @Test
    void addAnswersWithInterfacesAddressesAndRoutes() {
        String result = call("ADD").succeed().toString();
        assertTrue(
                result.matches(
                        """
                        \\{"cniVersion":"1.1.0","interfaces":\\[\
                        \\{"name":"wr[0-9a-f]{10}","mtu":1420},\
                        \\{"name":"eth0","mac":"02:00:00:00:00:01","sandbox":"/run/netns/web","mtu":1420}],\
                        "ips":\\[\\{"address":"10.100.[0-9.]+/32","gateway":"169.254.1.1","interface":1},\
                        \\{"address":"fd[0-9a-f:]+/128","gateway":"fe80::1","interface":1}],\
                        "routes":\\[\\{"dst":"0.0.0.0/0","gw":"169.254.1.1"},\\{"dst":"::/0","gw":"fe80::1"}],\
                        "dns":\\{"nameservers":\\["169.254.1.1"],"search":\\["short.warren.internal"]}}"""),
                result);
        assertTrue(result.contains("\"" + address() + "/32\""), result);
        assertEquals("web", containers().getFirst().name());
    }

    /// "cniVersion: The same version supplied on input."
    @Test
    void resultFormatMatchesTheVersion() {
        for (String version : List.of("0.3.1", "0.4.0", "1.0.0", "1.1.0")) {
            JsonNode result = call("ADD").version(version).succeed();
            assertEquals(version, result.path("cniVersion").stringValue());
            boolean old = version.startsWith("0.");
            assertEquals(old, result.at("/ips/0/version").stringValue("").equals("4"), version);
            assertEquals(old, result.at("/ips/1/version").stringValue("").equals("6"), version);
            assertEquals(version.equals("1.1.0"), result.at("/interfaces/1").has("mtu"));
            call("DEL").version(version).succeed();
        }
    }

    /// "Incompatible CNI version."
    @Test
    void refusesUnsupportedVersionsAndCommands() {
        call("ADD").version("0.2.0").fail(VERSION, "0.2.0", "set cniVersion to one of 0.3.1");
        call("ADD").version("9.0.0").fail(VERSION, "9.0.0", "\"cniVersion\":\"1.1.0\"");
        call("ADD").set("cniVersion", "null").fail(VERSION, "has no cniVersion");
        call("CHECK").version("0.3.1").fail(VERSION, "no CHECK", "0.4.0 or newer");
        call("STATUS").version("1.0.0").fail(VERSION, "no STATUS", "1.1.0 or newer");
        call("GC").version("1.0.0").fail(VERSION, "no GC");
    }

    /// "Required environment parameters"; "the error message must contain the names of invalid
    /// variables."
    @Test
    void missingVariablesAreNamed() {
        Map<String, List<String>> required =
                Map.of(
                        "ADD", List.of("CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME"),
                        "DEL", List.of("CNI_CONTAINERID", "CNI_IFNAME"),
                        "CHECK", List.of("CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME"),
                        "GC", List.of("CNI_PATH"));
        required.forEach(
                (command, names) -> {
                    Call none = call(command);
                    for (String name : names) {
                        call(command).with(name, "").fail(VARIABLES, command + " needs " + name);
                        none.with(name, "");
                    }
                    none.fail(VARIABLES, String.join(" and ", names));
                });
        call("").fail(VARIABLES, "CNI_COMMAND is missing");
        call("add").fail(VARIABLES, "CNI_COMMAND is unknown: add");
        call("ADD").with("CNI_PATH", "").with("CNI_ARGS", "").succeed();
    }

    /// "Must start with an alphanumeric character, optionally followed by any combination of one or
    /// more alphanumeric characters, underscore, dot or hyphen."
    @Test
    void refusesMalformedIdentifiers() {
        for (String bad : List.of("-a", "a b", "a/b", "é", "..")) {
            call("ADD").with("CNI_CONTAINERID", bad).fail(VARIABLES, "CNI_CONTAINERID", bad);
            call("ADD").set("name", "\"" + bad + "\"").fail(CONFIGURATION, bad);
        }
        call("ADD").set("name", "null").fail(CONFIGURATION, "set `name`");
        call("ADD").with("CNI_CONTAINERID", "k8s.io_a-1").succeed();
    }

    /// "If the plugin is unable to use this interface name it must return an error."
    @Test
    void invalidInterfaceNameFailsAddButNotDel() {
        for (String bad : List.of(".", "..", "a/b", "a:b", "a b", "sixteen-letters-")) {
            call("ADD").with("CNI_IFNAME", bad).fail(VARIABLES, "CNI_IFNAME", bad);
        }
        call("ADD").with("CNI_IFNAME", "eth%d").fail(VARIABLES, "CNI_IFNAME", "eth%d");
        call("DEL").with("CNI_IFNAME", "eth%d").succeed();
    }

    @Test
    void refusesAnInvalidNamespace() throws IOException {
        call("ADD").with("CNI_NETNS", "/run/netns/none").fail(VARIABLES, "CNI_NETNS", "is gone");
        call("ADD").with("CNI_NETNS", "netns").fail(VARIABLES, "CNI_NETNS", "not an absolute path");
        assertEquals(1, inUse(), "the node's own");
    }

    /// "Failed to decode content."
    @Test
    void aMalformedConfigurationIsRefused() {
        for (String bad : List.of("", "{", "[]", "5", "{\"name\":", "[".repeat(9999))) {
            call("ADD").fail(bad, MALFORMED, "standard input", "/etc/cni/net.d");
        }
    }

    /// "Unsupported field in network configuration. The error message must contain the key and
    /// value of the unsupported field."
    @Test
    void refusesAnotherIpamPlugin() {
        call("ADD").set("ipam", "{\"type\":\"dhcp\"}").fail(FIELD, "ipam", "dhcp", "remove it");
        call("DEL").set("ipam", "{\"type\":\"dhcp\"}").succeed();
        call("ADD").set("ipam", "{}").succeed();
    }

    /// "A runtime should not call ADD twice (without an intervening DEL) for the same
    /// (CNI_CONTAINERID, CNI_IFNAME) tuple."
    @Test
    void aSecondAddIsRefusedAndChangesNothing() {
        call("ADD").succeed();
        String address = address();
        call("ADD").fail(VARIABLES, "web is already attached to warren as eth0", "DEL it first");
        assertEquals(address, address());
        call("DEL").succeed();
        call("ADD").succeed();
    }

    /// "If an interface of the requested name already exists in the container, the CNI plugin MUST
    /// return with an error."
    @Test
    void refusesAnExistingInterface() throws IOException {
        agent.daemon().call(Routes.ATTACH, new AttachRequest("mine", NETNS, null, null));
        call("ADD").fail(CONTAINER, "taken");
        assertEquals(List.of("mine"), containers().stream().map(ContainerStatus::name).toList());
        assertEquals(2, inUse());
    }

    /// "A given container ID may be added to a specific network more than once only if each
    /// addition is done with a different interface name."
    @Test
    void distinguishesContainersInterfacesAndNetworks() {
        call("ADD").succeed();
        call("DEL").with("CNI_IFNAME", "eth1").succeed();
        call("DEL").with("CNI_CONTAINERID", "we").succeed();
        call("DEL").set("name", "\"other\"").succeed();
        assertEquals(1, containers().size());
    }

    /// Its `DEL` may have arrived while the agent was stopped, with no cleanup since.
    @Test
    void restartInAnotherNamespaceNeedsNoDel() {
        call("ADD").succeed();
        agent.host().containers().add(NETNS, 99);
        call("ADD").succeed();
        assertEquals(1, containers().size());
    }

    /// "A delete must still be executed even if the add fails": there is nothing left to delete.
    @Test
    void failedAddIsRolledBack() throws IOException {
        agent.host().containers().broken = true;
        call("ADD").fail(FAILED, "the kernel says no");
        assertEquals(List.of(), containers());
        assertEquals(1, inUse(), "the node's own");
        agent.host().containers().broken = false;
        call("ADD").succeed();
    }

    /// "Plugins MUST accept multiple DEL calls for the same pair, and return success if the
    /// interface in question is missing"; `CNI_NETNS` and `prevResult` are optional.
    @Test
    void delIsIdempotentAndToleratesMissingInput() throws IOException {
        call("DEL").succeed();
        call("ADD").succeed();
        assertEquals(2, inUse());
        agent.host().containers().add(NETNS, 99); // the namespace is gone
        for (int i = 0; i < 3; i++) {
            assertEquals("{}", call("DEL").with("CNI_NETNS", "").succeed().toString());
        }
        assertEquals(List.of(), containers());
        assertEquals(1, inUse(), "the node's own");
    }

    @Test
    void addressIsFreedWithItsNamespaceWithoutDel() throws IOException {
        call("ADD").succeed();
        agent.restart();
        assertEquals(1, containers().size());
        agent.host().containers().add(NETNS, 99);
        agents.pass(Duration.ofMinutes(1));
        assertEquals(List.of(), containers());
        assertEquals(1, inUse(), "the node's own");
    }

    /// "Plugins provided a prevResult key as part of their request configuration must output it as
    /// their result, with any possible modifications made by that plugin included."
    @Test
    void theResultOfEarlierPluginsIsPassedOn() {
        String before =
                """
                {"cniVersion":"1.1.0","interfaces":[{"name":"x0"}],"ips":[{"address":"1.2.3.4/24","interface":0}],
                 "dns":{"domain":"old"},"more":1}""";
        JsonNode result = call("ADD").set("prevResult", before).succeed();
        assertEquals("x0", result.at("/interfaces/0/name").stringValue());
        assertEquals("eth0", result.at("/interfaces/2/name").stringValue());
        assertEquals("1.2.3.4/24", result.at("/ips/0/address").stringValue());
        assertEquals(2, result.at("/ips/1/interface").intValue());
        assertEquals("old", result.at("/dns/domain").stringValue());
        assertTrue(result.has("more"));
    }

    /// "dns: a dictionary consisting of DNS configuration information."
    @Test
    void theConfigurationsNameServersAreInTheResult() {
        JsonNode result = call("ADD").set("dns", "{\"nameservers\":[\"10.1.0.1\"]}").succeed();
        assertEquals("10.1.0.1", result.at("/dns/nameservers/0").stringValue());
    }

    /// The CNI conventions' order: the capability `ips`, then `args`, then `CNI_ARGS`.
    @Test
    void assignsTheRequestedAddress() {
        Call call = call("ADD").with("CNI_ARGS", "IgnoreUnknown=1;IP=10.100.0.9;K8S_POD_NAME=db");
        call.succeed();
        assertEquals(List.of(new ContainerStatus("db", "10.100.0.9")), containers());
        call("DEL").succeed();
        call.set("args", "{\"cni\":{\"ips\":[\"10.100.0.8/16\"]}}").succeed();
        assertEquals("10.100.0.8", address());
        call("DEL").succeed();
        call.set("runtimeConfig", "{\"ips\":[\"10.100.0.7\"]}").succeed();
        assertEquals("10.100.0.7", address());
        call("DEL").succeed();
        call.set("runtimeConfig", "{\"ips\":[\"10.100.0.7\",\"10.100.0.6\"]}")
                .fail(CONFIGURATION, "several addresses");
        call.set("runtimeConfig", "{\"ips\":[\"fd00::1\"]}").fail(CONFIGURATION, "no IPv4 address");
        call("ADD").with("CNI_ARGS", "IP=x").fail(VARIABLES, "CNI_ARGS");
        call("ADD").with("CNI_ARGS", "nonsense").fail(VARIABLES, "CNI_ARGS");
    }

    /// `podman network reload` and checkpoint restore request every address of the previous result.
    /// Reload appends them to the container's `--ip`.
    @Test
    void theAddressesOfAnEarlierResultCanBeRequestedAgain() {
        for (String subnet : List.of("10.100.0.0/16", "10.100.200.0/24")) {
            Call add = call("ADD").set("subnet", "\"" + subnet + "\"");
            JsonNode ips = add.succeed().path("ips");
            String ipv4 = ips.at("/0/address").stringValue().replace("/32", "");
            String ipv6 = ips.at("/1/address").stringValue().replace("/128", "");
            for (String[] again :
                    new String[][] {{ipv4, ipv6}, {ipv6, ipv4}, {ipv4, ipv4 + "/32", ipv6}}) {
                call("DEL").succeed();
                assertEquals(ips, add.set("runtimeConfig", ips(again)).succeed().path("ips"));
            }
            call("DEL").succeed();
        }
    }

    @Test
    void anIpv6AddressThatDoesNotMatchTheIpv4AddressIsRefused() {
        Call add = call("ADD").set("runtimeConfig", ips("10.100.0.7"));
        String ipv6 = add.succeed().at("/ips/1/address").stringValue().replace("/128", "");
        call("DEL").succeed();
        add.set("runtimeConfig", ips("10.100.0.7", "fd00::1")).fail(CONFIGURATION, "fd00::1", ipv6);
        add.set("runtimeConfig", ips("10.100.0.8", ipv6)).fail(CONFIGURATION, "10.100.0.8", ipv6);
        add.set("runtimeConfig", ips("10.100.0.7", "x")).fail(CONFIGURATION, "ips: x");
        assertEquals(List.of(), containers());
    }

    private static String ips(String... addresses) {
        return JsonMapper.shared().writeValueAsString(Map.of("ips", addresses));
    }

    @Test
    void theNameOfAnIsolatedNetworkSelectsThatNetwork() throws IOException {
        agent.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        Call add = call("ADD").set("name", "\"back\"");
        add.succeed();
        assertTrue(address().startsWith("10.100.200."), address());
        add.set("internal", "true").fail(FIELD, "cannot be internal");
        add.set("subnet", "\"10.100.201.0/24\"").fail(CONFIGURATION, "remove `subnet`");
    }

    @Test
    void theOptionWarrenReplicaKeepsANameWithTheFirstContainer() throws IOException {
        Call first =
                call("ADD")
                        .set("warren.replica", "false")
                        .set("runtimeConfig", "{\"aliases\":{\"warren\":[\"db\"]}}");
        first.succeed();
        first.with("CNI_COMMAND", "DEL").succeed(); // a stop looks the same as a removal
        first.with("CNI_COMMAND", "ADD").with("CNI_CONTAINERID", "second").succeed();
        agents.pass(Duration.ofSeconds(3));
        assertEquals(List.of("db"), agent.daemon().call(Routes.CONTAINERS).getFirst().withheld());

        call("ADD").with("CNI_ARGS", "warren.replica=maybe").fail(CONFIGURATION, "true or false");
    }

    @Test
    void aSecondNetworkWithoutTheOptionChangesNoClaim() throws IOException {
        call("ADD").set("warren.replica", "false").succeed();
        agents.pass(Duration.ofSeconds(2));
        String claims = Files.readString(agent.file(NodeFiles.NAME_CLAIMS));
        call("ADD")
                .set("name", "\"back\"")
                .set("subnet", "\"10.100.200.0/24\"")
                .with("CNI_NETNS", "/run/netns/other")
                .succeed();
        agents.pass(Duration.ofSeconds(5));
        assertEquals(claims, Files.readString(agent.file(NodeFiles.NAME_CLAIMS)));
    }

    @Test
    void aMisspeltKeyFailsAddButNotDel() {
        call("ADD").set("allow", "\"web\"").fail(FIELD, "allow", "web");
        call("ADD").with("CNI_ARGS", "ALLOW=web").fail(CONFIGURATION, "ALLOW");
        assertEquals(List.of(), containers());
        call("DEL").set("allow", "\"web\"").succeed();
    }

    @Test
    void subnetCreatesAnIsolatedNetwork() {
        call("ADD").set("subnet", "\"10.100.200.0/24\"").succeed();
        assertTrue(address().startsWith("10.100.200."), address());
        call("DEL").succeed();
        for (String wrong : List.of("10.100.200.0", "10.100.200.0/25", "10.100.200.1/24", "x")) {
            call("ADD")
                    .set("subnet", "\"" + wrong + "\"")
                    .fail(CONFIGURATION, "isolated networks are 10.100.192.0/24 to");
        }
        call("ADD")
                .set("subnet", "\"10.100.200.0/24\"")
                .with("CNI_ARGS", "IP=10.100.0.9")
                .fail(CONFIGURATION, "10.100.0.9 is in the network 10.100.0.0/16");
        call("ADD").with("CNI_ARGS", "IP=10.100.200.9").fail(CONFIGURATION, "not in 10.100.0.0/16");
    }

    /// "Try again later. If the plugin detects some transient condition that should clear up."
    @Test
    void addressInUseIsATransientError() {
        call("ADD").with("CNI_ARGS", "IP=10.100.0.9").succeed();
        Call other =
                call("ADD")
                        .with("CNI_ARGS", "IP=10.100.0.9")
                        .with("CNI_CONTAINERID", "other")
                        .with("CNI_NETNS", "/run/netns/other");
        other.fail(LATER, "10.100.0.9 is in use by web");
        call("DEL").succeed();
        other.succeed();
    }

    /// A full network has room again when containers exit, so this is transient too.
    @Test
    void addressExhaustionIsATransientError() throws IOException {
        IpPrefix subnet = IpPrefix.parse("10.100.200.0/24");
        for (int i = 0; i < 254; i++) {
            attachments().reserve("other " + i, subnet);
        }
        Call add = call("ADD").set("subnet", "\"" + subnet + "\"");
        add.fail(LATER, "is full", "warren addresses");
        attachments().release("other 7");
        add.succeed();
    }

    /// "The plugin should return an error if a resource included in the CNI Result type is listed
    /// in prevResult, but is missing or in an invalid state."
    @Test
    void checkDetectsMissingResources() {
        String result = call("ADD").succeed().toString();
        Call check = call("CHECK").set("prevResult", result);
        check.succeed();
        call("CHECK").fail(CONFIGURATION, "prevResult");
        alter(new ContainerLink("", "", 1420, true, List.of(), link().routes()));
        check.fail(CONTAINER, "web: eth0 has lost the address " + address());
        alter(new ContainerLink("", "", 1420, true, link().addresses(), List.of()));
        check.fail(CONTAINER, "lost the route to 0.0.0.0/0");
        alter(new ContainerLink("", "", 1420, false, link().addresses(), link().routes()));
        check.fail(CONTAINER, "eth0 is down");
        call("DEL").succeed();
        check.fail(UNKNOWN, "container web has no eth0 on the network warren");
    }

    private ContainerLink original;

    private ContainerLink link() {
        if (original == null) {
            agent.host().containers().alter(link -> original = link);
        }
        return original;
    }

    private void alter(ContainerLink altered) {
        agent.host().containers().alter(_ -> altered);
    }

    /// "A plugin should remove any IPAM reservations associated with attachments not in the
    /// provided list."
    @Test
    void gcRemovesUnlistedAttachments() {
        call("ADD").succeed();
        call("ADD").with("CNI_CONTAINERID", "b").with("CNI_NETNS", "/run/netns/other").succeed();
        String field = "cni.dev/valid-attachments";
        String both =
                "[{\"containerID\":\"web\",\"ifname\":\"eth0\"},{\"containerID\":\"b\",\"ifname\":\"eth0\"}]";
        call("GC").fail(CONFIGURATION, field);
        call("GC").set(field, "[{\"containerID\":\"web\"}]").fail(CONFIGURATION, field);
        call("GC").set(field, both).succeed();
        call("GC").set("name", "\"other\"").set(field, "[]").succeed();
        assertEquals(2, containers().size());
        call("GC").set(field, both.replace("\"b\"", "\"c\"")).succeed();
        assertEquals(List.of("web"), containers().stream().map(ContainerStatus::name).toList());
        call("GC").set(field, "null").succeed();
        assertEquals(List.of(), containers());
    }

    /// "A plugin must exit with a zero return code if the plugin is ready to service ADD requests."
    @Test
    void reportsAMissingClusterButDelSucceeds() {
        call("STATUS").with("CNI_CONTAINERID", "").succeed();
        agent = agents.new Agent("lonely");
        call("STATUS").fail(UNAVAILABLE, "this machine is not a node yet", "warren init");
        call("ADD").fail(LATER, "this machine is not a node yet");
        call("CHECK").fail(UNKNOWN);
        call("DEL").succeed();
    }

    /// "The plugin is not available, and existing containers in the network may have limited
    /// connectivity."
    @Test
    void statusReportsLimitedConnectivityWithoutATunnel() throws IOException {
        agent.host().tunnel().setBroken(true);
        agent.restart();
        call("STATUS").fail(CUT_OFF, "the tunnel is not up yet", "no /dev/net/tun");
        agent.host().tunnel().setBroken(false);
        call("STATUS").succeed();
    }

    @Test
    void restartedNodeDoesNotReuseAnAssignedAddress() throws IOException {
        call("ADD").succeed();
        String address = address();
        agent.restart();
        call("ADD").with("CNI_CONTAINERID", "b").with("CNI_NETNS", "/run/netns/other").succeed();
        assertNotEquals(containers().getFirst().address(), containers().getLast().address());
        assertTrue(containers().stream().anyMatch(it -> it.address().equals(address)));
    }
}
