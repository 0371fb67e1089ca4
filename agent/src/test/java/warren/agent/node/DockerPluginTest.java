// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.machine.container.ContainerNames;
import warren.control.ContainerStatus;

/// The agent's responses to the requests that Docker sends. The machine is in memory, and there is
/// no Docker.
class DockerPluginTest extends PluginTest {
    private static final String ENDPOINT = "43e2ad92bc72bdac266e006b7d077c10bd4b41be";

    private String ask(String method, String request) throws IOException {
        return agent.daemon()
                .running()
                .components()
                .docker
                .answer(method, request.getBytes(StandardCharsets.UTF_8));
    }

    /// An address as Docker gets it, without its prefix length.
    private String address() throws IOException {
        return address("10.100.0.0/16");
    }

    private String address(String pool) throws IOException {
        String answer =
                ask(
                        "IpamDriver.RequestAddress",
                        "{\"PoolID\":\"%s\",\"Options\":null}".formatted(pool));
        String address = JsonMapper.shared().readTree(answer).path("Address").stringValue("none");
        assertTrue(address.endsWith("/32"), answer);
        return address.replace("/32", "");
    }

    private String create(String address) throws IOException {
        return ask(
                "NetworkDriver.CreateEndpoint",
                "{\"EndpointID\":\"%s\",\"Interface\":{\"Address\":\"%s/32\",\"MacAddress\":\"\"}}"
                        .formatted(ENDPOINT, address));
    }

    private String join() throws IOException {
        return ask(
                "NetworkDriver.Join",
                "{\"EndpointID\":\"%s\",\"SandboxKey\":\"/run/docker/netns/x\",\"Options\":{}}"
                        .formatted(ENDPOINT));
    }

    private String leave(String call) throws IOException {
        return ask(call, "{\"EndpointID\":\"%s\"}".formatted(ENDPOINT));
    }

    private String release(String address) throws IOException {
        return ask("IpamDriver.ReleaseAddress", "{\"Address\":\"%s\"}".formatted(address));
    }

    /// It has its own gateways: Docker refuses a container on two networks that share one.
    @Test
    void isolatedNetworkUsesAnIsolatedSubnet() throws IOException {
        assertTrue(
                ask("IpamDriver.RequestPool", "{\"Pool\":\"10.100.200.0/24\"}")
                        .startsWith(
                                "{\"PoolID\":\"10.100.200.0/24\",\"Pool\":\"10.100.200.0/24\""));
        for (String wrong : List.of("10.100.200.0/25", "10.100.192.0/18", "10.100.64.0/24", "x")) {
            String answer = ask("IpamDriver.RequestPool", "{\"Pool\":\"%s\"}".formatted(wrong));
            assertTrue(answer.contains("\"Err\""), answer);
        }
        String address = address("10.100.200.0/24");
        assertTrue(address.startsWith("10.100.200."), address);
        assertTrue(taken("10.100.200.77").contains("is in the network 10.100.200.0/24"));
        create(address);
        assertTrue(
                join().matches(
                                """
                                .*\\{"Destination":"169.254.1.10/32","RouteType":1},\
                                \\{"Destination":"10.100.200.0/24","RouteType":0,"NextHop":"169.254.1.10"},\
                                \\{"Destination":"fe80::a/128","RouteType":1},\
                                \\{"Destination":"fd[0-9a-f:]+::a64:c800/120","RouteType":0,"NextHop":"fe80::a"}]}"""),
                join());
    }

    private List<ContainerStatus> containers() {
        return agent.status().containers();
    }

    @Test
    void answersDockersInitialRequests() throws IOException {
        assertEquals(
                "{\"Implements\":[\"NetworkDriver\",\"IpamDriver\"]}", ask("Plugin.Activate", ""));
        assertEquals(
                "{\"Scope\":\"local\",\"ConnectivityScope\":\"global\"}",
                ask("NetworkDriver.GetCapabilities", ""));
        assertEquals(
                """
                {"PoolID":"10.100.0.0/16","Pool":"10.100.0.0/16","Data":{"com.docker.network.gateway":"169.254.1.1/32"}}""",
                ask("IpamDriver.RequestPool", "{\"Pool\":\"10.100.0.0/16\",\"V6\":false}"));
        assertTrue(ask("IpamDriver.RequestPool", "{\"Pool\":\"\"}").contains("choose a --subnet"));
        assertTrue(ask("IpamDriver.RequestPool", "{\"Pool\":\"10.9.0.0/24\"}").contains("Err"));
    }

    @Test
    void containerGetsALinkWithOnlyOverlayRoutes() throws IOException {
        String address = address();
        assertTrue(create(address).matches(".*\"MacAddress\":\"02:57:0a:64:.*::a64:.*/128\"}}"));
        assertTrue(
                join().matches(
                                """
                                \\{"InterfaceName":\\{"SrcName":"wx[0-9a-f]{10}","DstPrefix":"eth"},"StaticRoutes":\\[\
                                \\{"Destination":"169.254.1.1/32","RouteType":1},\
                                \\{"Destination":"10.100.0.0/17","RouteType":0,"NextHop":"169.254.1.1"},\
                                \\{"Destination":"10.100.128.0/18","RouteType":0,"NextHop":"169.254.1.1"},\
                                \\{"Destination":"fe80::1/128","RouteType":1},\
                                \\{"Destination":"fd[0-9a-f:]+::a64:0/113","RouteType":0,"NextHop":"fe80::1"},\
                                \\{"Destination":"fd[0-9a-f:]+::a64:8000/114","RouteType":0,"NextHop":"fe80::1"}]}"""),
                join());
        assertEquals(List.of(new ContainerStatus("(docker) 43e2ad92bc72", address)), containers());
    }

    @Test
    void returnsTheInterfaceNameThatTheUserChose() throws IOException {
        String address = address();
        String request =
                """
    {"EndpointID":"%s","Interface":{"Address":"%s/32"},"Options":{"com.docker.network.endpoint.ifname":"db\\"0"}}""";
        ask("NetworkDriver.CreateEndpoint", request.formatted(ENDPOINT, address));
        assertEquals(
                "db\"0",
                JsonMapper.shared().readTree(join()).at("/InterfaceName/DstName").stringValue(""));

        leave("NetworkDriver.DeleteEndpoint");
        create(address);
        assertFalse(join().contains("DstName"));
    }

    @Test
    void callsAreIdempotent() throws IOException {
        String address = address();
        assertEquals(create(address), create(address));
        assertEquals(join(), join());
        for (int i = 0; i < 2; i++) {
            assertEquals("{}", leave("NetworkDriver.Leave"));
            assertEquals("{}", leave("NetworkDriver.DeleteEndpoint"));
            assertEquals("{}", release(address));
        }
        assertEquals(List.of(), containers());
        assertEquals("{}", release("169.254.1.1"));
    }

    @Test
    void addressIsHeldUntilDockerReleasesIt() throws IOException {
        String address = address();
        agent.restart();
        create(address);
        join();
        agent.restart();
        assertEquals(address, containers().getFirst().address());
        leave("NetworkDriver.Leave");
        agents.pass(Duration.ofMinutes(5));
        agent.restart();
        assertTrue(taken(address).contains("in use"));
        release(address);
        assertEquals("{\"Address\":\"" + address + "/32\",\"Data\":{}}", taken(address));
    }

    private String addressOf(String name) throws IOException {
        String answer =
                ask(
                        "IpamDriver.RequestAddress",
                        """
    {"PoolID":"10.100.0.0/16","Options":{"com.docker.network.endpoint.name":"%s"}}"""
                                .formatted(name));
        return JsonMapper.shared()
                .readTree(answer)
                .required("Address")
                .stringValue()
                .replace("/32", "");
    }

    private String runAndStop(String name) throws IOException {
        String address = addressOf(name);
        create(address);
        join();
        attachments().setNames(Map.of("(docker) 43e2ad92bc72", ContainerNames.of(name)));
        leave("NetworkDriver.Leave");
        release(address);
        return address;
    }

    @Test
    void aNamedContainerGetsItsAddressBackAfterAnAgentRestart() throws IOException {
        String web = runAndStop("web");
        String db = runAndStop("db");
        agent.restart();
        assertFalse(List.of(web, db).contains(addressOf("new")));
        assertEquals(db, addressOf("db"));
        assertEquals(web, addressOf("web"));
    }

    @Test
    void aLeaseYieldsToAStaticAddress() throws IOException {
        String web = runAndStop("web");
        assertTrue(taken(web).contains(web + "/32"));
        assertNotEquals(web, addressOf("web"));
    }

    @Test
    void anEndpointWithoutIpv6GetsNoIpv6AddressOrRoute() throws IOException {
        String created =
                ask(
                        "NetworkDriver.CreateEndpoint",
                        """
    {"EndpointID":"%s","Interface":{"Address":"%s/32","MacAddress":"02:00:00:00:00:01"},
     "Options":{"com.docker.network.endpoint.sysctls":
       "net.ipv4.conf.IFNAME.forwarding=0,net.ipv6.conf.ifname.disable_ipv6=1"}}"""
                                .formatted(ENDPOINT, address()));
        assertEquals("{\"Interface\":{}}", created);
        assertEquals(
                List.of("169.254.1.1/32", "10.100.0.0/17", "10.100.128.0/18"),
                JsonMapper.shared().readTree(join()).findValuesAsString("Destination"));
    }

    private String taken(String address) throws IOException {
        return ask(
                "IpamDriver.RequestAddress",
                "{\"PoolID\":\"10.100.0.0/16\",\"Address\":\"%s\"}".formatted(address));
    }

    @Test
    void deletedNamespaceLosesItsLinkAndKeepsItsAddress() throws IOException {
        String address = address();
        create(address);
        join();
        agent.host().kernel().removeLink(hostInterface());
        agents.pass(Duration.ofMinutes(1));
        assertEquals(List.of(), containers());
        assertTrue(taken(address).contains("in use"));
    }

    private String hostInterface() {
        return agent.host().kernel().snapshot().links().stream()
                .map(link -> link.name())
                .filter(name -> name.startsWith("wr"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void invalidRequestsSetBothErrorFields() throws IOException {
        for (String call :
                List.of(
                        "IpamDriver.RequestAddress",
                        "NetworkDriver.CreateEndpoint",
                        "NetworkDriver.Join")) {
            for (String request : List.of("{", "{\"Address\":\"x\"}", "[".repeat(9999))) {
                String answer = ask(call, request);
                assertTrue(
                        answer.contains("\"Err\":\"") && answer.contains("\"Error\":\""), answer);
            }
        }
        assertTrue(create("10.100.0.9").contains("no address is reserved as 10.100.0.9"));
        assertTrue(join().contains("no address is reserved"));
        String refusal =
                ask(
                        "NetworkDriver.CreateNetwork",
                        "{\"IPv4Data\":[{\"AddressSpace\":\"LocalDefault\"}]}");
        for (String advice : List.of("warren docker enable", "external: true", "ipam: {")) {
            assertTrue(refusal.contains(advice), refusal);
        }
    }

    @Test
    void aRequestOfCountlessObjectsIsRefused() throws IOException {
        byte[] request =
                ("{\"x\":[" + "{},".repeat(4 << 20) + "{}]}").getBytes(StandardCharsets.UTF_8);
        String answer = agent.components().docker.answer("NetworkDriver.Join", request);
        assertTrue(answer.contains("malformed request: Token count"), answer);
    }
}
