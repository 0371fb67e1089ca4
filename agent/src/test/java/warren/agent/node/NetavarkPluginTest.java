// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.Agent;
import warren.agent.base.api.CniResponse;
import warren.control.ContainerStatus;
import warren.control.LeaveRequest;
import warren.control.NetworkRequest;
import warren.control.RefusedException;
import warren.control.Routes;

/// What netavark and Podman write to a plugin, and what they read. The machine is in memory.
class NetavarkPluginTest extends PluginTest {
    private static final String NETNS = "/run/netns/web";

    private static final String NETWORK =
            """
            {"name":"warren","id":"5e1f","driver":"warren","created":"2026-01-02T03:04:05Z",\
            "ipv6_enabled":false,"internal":false,"dns_enabled":true,"ipam_options":{}}""";

    @BeforeEach
    void start() {
        agent.host().containers().add(NETNS, 1);
    }

    private CniResponse call(String subcommand, String input) {
        String request = "CNI_COMMAND=" + subcommand + "\0CNI_NETNS=" + NETNS + "\0\0" + input;
        return agent.daemon().cni(request.getBytes(StandardCharsets.UTF_8));
    }

    private String succeed(String subcommand, String input) {
        CniResponse answer = call(subcommand, input);
        assertTrue(answer.isDone(), answer.json());
        return answer.json();
    }

    /// @param words that the message has to contain
    private void fail(String subcommand, String input, String words) {
        CniResponse answer = call(subcommand, input);
        JsonNode error = JsonMapper.shared().readTree(answer.json());
        assertEquals(List.of("error"), List.copyOf(error.propertyNames()));
        assertTrue(error.path("error").stringValue().contains(words), answer.json());
    }

    private static String container(String network, String ips) {
        return """
        {"container_id":"c0ffee","container_name":"web","port_mappings":null,"network":%s,
         "network_options":{"aliases":["c0ffee"],"interface_name":"eth0","static_ips":%s,"static_mac":null}}"""
                .formatted(network, ips);
    }

    private List<ContainerStatus> containers() {
        return agent.status().containers();
    }

    @Test
    void attachesAndDetachesAContainer() {
        String network = succeed("create", NETWORK);
        assertEquals(
                """
                {"name":"warren","id":"5e1f","driver":"warren","created":"2026-01-02T03:04:05Z",\
                "ipv6_enabled":false,"internal":false,"dns_enabled":false,\
                "ipam_options":{"driver":"none"},"subnets":[]}""",
                network);
        String status = succeed("setup", container(network, "null"));
        assertTrue(
                status.matches(
                        """
                        \\{"dns_server_ips":\\["169.254.1.1"],"dns_search_domains":\\["short.warren.internal"],\
                        "interfaces":\\{"eth0":\\{"mac_address":"02:00:00:00:00:01","subnets":\\[\
                        \\{"ipnet":"10.100.[0-9.]+/32","gateway":"169.254.1.1"},\
                        \\{"ipnet":"fd[0-9a-f:]+/128","gateway":"fe80::1"}]}}}"""),
                status);
        assertEquals("web", containers().getFirst().name());
        assertEquals(containers().getFirst().address(), agent.resolve("c0ffee"));
        assertTrue(status.contains("\"" + containers().getFirst().address() + "/32\""), status);
        fail("setup", container(network, "null"), "c0ffee is already attached to warren as eth0");
        assertEquals("", succeed("teardown", container(network, "null")));
        assertEquals(List.of(), containers());
        assertEquals("", succeed("teardown", container(network, "null")));
    }

    @Test
    void aContainersRuleOverridesThatOfItsNetwork() throws IOException {
        String network =
                NETWORK.replace("\"id\"", "\"options\":{\"warren.allow\":\"none\"},\"id\"");
        String plain = container(succeed("create", network), "null");
        String own =
                plain.replace(
                        "\"aliases\"", "\"options\":{\"warren.allow\":\"proxy:80\"},\"aliases\"");
        fail("create", network.replace("allow", "alow"), "warren.alow");
        fail("setup", own.replace(":80", ":80\",\"backup\":\""), "with spaces");
        fail("setup", own.replace(":80", ":http"), "proxy:http");
        assertEquals(List.of(), containers());

        succeed("setup", plain);
        assertEquals("none", agent.daemon().call(Routes.RULES).getFirst().allow());
        succeed("teardown", plain);
        succeed("setup", own);
        assertEquals("proxy:80", agent.daemon().call(Routes.RULES).getFirst().allow());
    }

    @Test
    void leaveNamesAContainerOnTwoNetworksOnce() {
        succeed("setup", container(NETWORK, "null"));
        agent.host().containers().allowAnotherLink();
        succeed("setup", container(NETWORK, "null").replace("eth0", "eth1"));

        RefusedException refused =
                assertThrows(RefusedException.class, () -> agent.leave(new LeaveRequest(false)));

        assertEquals("containers still use this node: web", refused.problem().summary());
    }

    @Test
    void refusesAPortThatItCannotPublish() {
        String port =
                """
                "port_mappings":[{"host_ip":"","host_port":65535,"container_port":80,"protocol":"tcp","range":1}]""";
        String valid = container(NETWORK, "null").replace("\"port_mappings\":null", port);
        fail("setup", valid.replace("\"range\":1", "\"range\":2"), "1 to 65535");
        fail("setup", valid.replace("tcp", "tcp,quic"), "quic");
        fail("setup", valid.replace("\"host_ip\":\"", "\"host_ip\":\"x; flush"), "cannot publish");
        assertEquals(List.of(), containers());
        succeed("setup", valid);
    }

    @Test
    void assignsTheRequestedAddress() {
        succeed("setup", container(NETWORK, "[\"10.100.0.9\"]"));
        assertEquals(List.of(new ContainerStatus("web", "10.100.0.9")), containers());
    }

    /// `podman network reload` appends the previous addresses to the container's `--ip`, if any.
    @Test
    void aReloadKeepsBothAddresses() {
        String subnets = "/interfaces/eth0/subnets";
        JsonMapper json = JsonMapper.shared();
        JsonNode before = json.readTree(succeed("setup", container(NETWORK, "null"))).at(subnets);
        String ipv4 = before.at("/0/ipnet").stringValue().replace("/32", "");
        String ipv6 = before.at("/1/ipnet").stringValue().replace("/128", "");
        for (List<String> again : List.of(List.of(ipv4, ipv6), List.of(ipv4, ipv4, ipv6))) {
            succeed("teardown", container(NETWORK, "null"));
            String status = succeed("setup", container(NETWORK, json.writeValueAsString(again)));
            assertEquals(before, json.readTree(status).at(subnets));
        }
    }

    private static String withSubnets(String... subnets) {
        String list = String.join("\"},{\"subnet\":\"", subnets);
        return NETWORK.replace("\"ipam", "\"subnets\":[{\"subnet\":\"" + list + "\"}],\"ipam");
    }

    @Test
    void subnetCreatesAnIsolatedNetwork() {
        String network = succeed("create", withSubnets("10.100.200.0/24"));
        succeed("setup", container(network, "null"));
        String address = containers().getFirst().address();
        assertTrue(address.startsWith("10.100.200."), address);
        succeed("create", withSubnets("10.100.0.0/16"));
    }

    private static String named(String name) {
        return NETWORK.replace("\"name\":\"warren", "\"name\":\"" + name);
    }

    private static String with(String network, String field) {
        return network.replace("\"id\"", field + ",\"id\"");
    }

    private void createInCluster(String name, String subnet, boolean internal) throws IOException {
        agent.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest(name, subnet, internal));
    }

    private void assertStartsIn(String addresses, String network) {
        succeed("setup", container(network, "null"));
        String address = containers().getFirst().address();
        assertTrue(address.startsWith(addresses), address);
        succeed("teardown", container(network, "null"));
    }

    @Test
    void aNetworkWithTheNameOfAnIsolatedNetworkIsThatNetwork() throws IOException {
        String earlier = succeed("create", named("back"));
        succeed("setup", container(earlier, "null"));
        createInCluster("back", "10.100.200.0/24", false);
        agents.pass(Duration.ofSeconds(10));
        assertTrue(agent.status().problems().toString().contains("a different network named back"));
        succeed("teardown", container(earlier, "null"));

        String later = succeed("create", named("back"));
        assertTrue(later.contains("\"options\":{\"subnet\":\"10.100.200.0/24\"}"), later);
        assertStartsIn("10.100.200.", earlier);
        assertStartsIn("10.100.200.", later);
        fail("setup", container(earlier, "[\"10.100.0.9\"]"), "not in 10.100.200.0/24");
        fail("create", named("Back"), "differs only in case");

        agents.pass(Duration.ofSeconds(10));
        agent.daemon().call(Routes.REMOVE_NETWORK, new NetworkRequest("back", null, false));
        fail("setup", container(earlier, "null"), "back was removed");
        fail("setup", container(later, "null"), "back was removed");
    }

    @Test
    void refusesTheNameOfAnIsolatedNetworkWithAnotherSubnet() throws IOException {
        String other = with(named("back"), "\"subnets\":[{\"subnet\":\"10.100.201.0/24\"}]");
        String earlier = succeed("create", other);
        createInCluster("back", "10.100.200.0/24", false);

        fail("create", other, "back is 10.100.200.0/24");
        fail("create", other.replace("201.0/24", "0.0/16"), "back is 10.100.200.0/24");
        fail("setup", container(earlier, "null"), "again without --subnet");
    }

    @Test
    void refusesANetworkThatAConflictHasDisabled() throws IOException {
        createInCluster("front", "10.100.192.0/24", false);
        agents.pass(Duration.ofSeconds(1));
        agent.daemon().running().components().gossip.networks().define("back", 1, false);

        fail("create", named("back"), "front got its subnet first");
        fail("setup", container(named("back"), "null"), "front got its subnet first");
    }

    @Test
    void aNetworkIsInternalOnlyIfTheClustersNetworkIs() throws IOException {
        createInCluster("back", "10.100.200.0/24", false);
        createInCluster("sealed", "10.100.201.0/24", true);
        for (String name : List.of("back", "other")) {
            String network = named(name).replace("\"internal\":false", "\"internal\":true");
            fail("create", network, "cannot be internal");
            fail("setup", container(network, "null"), "cannot be internal");
        }
        assertStartsIn(
                "10.100.201.",
                succeed(
                        "create",
                        named("sealed").replace("\"internal\":false", "\"internal\":true")));
    }

    @Test
    void aRestartedAgentLearnsTheNetworksThatItHasMissed() throws IOException {
        Agents.Agent first = agent;
        Agents.Agent second = agents.join("b", first);
        createInCluster("front", "10.100.199.0/24", false);
        agents.pass(Duration.ofSeconds(10));
        second.powerOff();
        createInCluster("back", "10.100.200.0/24", false);
        agents.pass(Duration.ofSeconds(60));
        second.restart();
        agent = second;

        assertTrue(succeed("create", named("back")).contains("10.100.200.0/24"));
    }

    @Test
    void aNodeWithoutPeersUsesOnlyNetworksThatItHasLearned() throws IOException {
        agent = agents.join("b", agent);
        agents.network().connect((_, _) -> false);
        agent.kill();
        Files.delete(agent.file("networks"));
        agent.restart();
        fail("create", named("db"), "does not know yet");
        succeed("create", NETWORK);

        agents.network().connect((_, _) -> true);
        agents.pass(Duration.ofSeconds(60));
        succeed("create", named("db"));

        agents.network().connect((_, _) -> false);
        agent.powerOff();
        agent.restart();
        succeed("create", named("db"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "options":{"allow":"web"}                | "allow"
                    "options":{"subnets":"10.100.200.0/24"}  | "subnets"
                    "options":{"isolate":"true"}             | "isolate"
                    "options":{"no_default_route":"true"}    | "no_default_route"
                    "labels":{"warren.allow":"web"}          | --opt warren.allow
                    "labels":{"waren_allow":"web"}           | waren_allow
                    "routes":[{"destination":"10.0.0.0/8"}]  | --route
                    "subnets":[{"subnet":"10.100.200.0/24","lease_range":{"start_ip":"10.100.200.8"}}] | --ip-range
                    """)
    void refusesWhatItWouldNotEnforce(String field, String words) {
        fail("create", with(NETWORK, field), words);
        fail("setup", container(with(NETWORK, field), "null"), words);
        succeed("teardown", container(with(NETWORK, field), "null"));
    }

    @Test
    void refusesUnknownOptionsOfAContainerButNotOtherProgramsLabels() {
        String plain =
                container(
                        succeed(
                                "create",
                                with(
                                        NETWORK,
                                        "\"labels\":{\"io.podman.compose.project\":\"warren\"}")),
                        "null");
        for (String key : List.of("allow", "subnet", "warren_allow")) {
            fail(
                    "setup",
                    plain.replace(
                            "\"aliases\"", "\"options\":{\"" + key + "\":\"web\"},\"aliases\""),
                    key);
        }
        assertEquals(List.of(), containers());
    }

    @Test
    void refusesInvalidNetworks() {
        fail("create", withSubnets("10.1.0.0/16"), "isolated networks are 10.100.192.0/24 to");
        fail("create", withSubnets("10.100.200.0/24", "10.100.201.0/24"), "several subnets");
        fail("create", NETWORK.replace("\"internal\":false", "\"internal\":true"), "internal");
        agent = agents.new Agent("lonely");
        fail("create", NETWORK, "this machine is not a node yet: ");
    }
}
