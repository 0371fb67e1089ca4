// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.device.Devices;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.host.MemoryDns;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.naming.names.Dns;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.ClusterContainer;
import warren.control.DeviceRef;
import warren.control.DeviceReport;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.EndpointRequest;
import warren.control.InitRequest;
import warren.control.LeaveRequest;
import warren.control.LimitedDeviceRequest;
import warren.control.NetworkRequest;
import warren.control.NewDevice;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.linux.route.AssignedAddress;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Devices on `gateway`, which has no container, with whole agents in memory.
@ExtendWith(FastCurves.class)
class DevicesTest {
    private static final String KEY = "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=";

    @AutoClose private Agents agents;
    private Agent gateway;
    private Agent db;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        db = agents.init("other");
        gateway = agents.join("gateway", db);
        db.attach();
        agents.pass(Duration.ofSeconds(10));
    }

    private Daemon api() throws IOException {
        return gateway.daemon();
    }

    private static DeviceRequest named(String name) {
        return new DeviceRequest(name, null, null, null, false, null);
    }

    private FakeTunnel tunnel() {
        return gateway.host().tunnel().forDevices();
    }

    private static String field(NewDevice device, String name) {
        return device.configuration()
                .lines()
                .filter(it -> it.startsWith(name + " = "))
                .map(it -> it.substring(name.length() + 3))
                .findFirst()
                .orElse(null);
    }

    private List<String> names() throws IOException {
        return api().call(Routes.DEVICES).stream().map(DeviceStatus::name).toList();
    }

    private void restart() throws IOException {
        gateway.restart();
        agents.pass(Duration.ofSeconds(1));
    }

    private String problems() {
        return gateway.status().problems().toString();
    }

    @Test
    void theFileMatchesTheGatewayWhichKeepsNoPrivateKey() throws IOException {
        NewDevice added = api().call(Routes.ADD_DEVICE, named("Laptop"));
        PublicKey key = new X25519().publicKey(PrivateKey.ofBase64(field(added, "PrivateKey")));

        assertEquals(
                """
                [Interface]
                PrivateKey = KEY
                Address = %s/32
                DNS = 10.100.0.0, warren.internal
                MTU = 1280

                [Peer]
                PublicKey = KEY
                PresharedKey = KEY
                AllowedIPs = 10.100.0.0/16, 10.100.0.0/32
                Endpoint = %s:51823
                PersistentKeepalive = 25
                """
                        .formatted(added.device().address(), gateway.host().address()),
                added.configuration().replaceAll("\\S{43}=", "KEY"));
        assertEquals(key, tunnel().route(IpAddress.parse(added.device().address())));
        assertEquals(field(added, "PublicKey"), tunnel().publicKey().toBase64());
        assertEquals(
                field(added, "PresharedKey"),
                tunnel().state().peers().getFirst().presharedKey().toBase64());
        assertFalse(
                Files.readString(gateway.file("devices.json"))
                        .contains(field(added, "PrivateKey")));

        agents.pass(Duration.ofSeconds(5));
        assertTrue(db.resolve("laptop").contains(added.device().address()), db.resolve("laptop"));
        assertEquals("[]", problems());
    }

    @Test
    void optionsChangeTheFile() throws IOException {
        NewDevice added =
                api().call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest(
                                        "router",
                                        "10.100.200.0/24",
                                        KEY,
                                        "2001:db8::7",
                                        true,
                                        null));

        assertNull(field(added, "PrivateKey"));
        assertNull(field(added, "DNS"));
        assertEquals("10.100.200.0/24", field(added, "AllowedIPs"));
        assertEquals("[2001:db8::7]:51823", field(added, "Endpoint"));
        assertEquals(KEY, added.device().publicKey());
        assertTrue(added.device().address().startsWith("10.100.200."));
        assertEquals(List.of(), added.warnings());
    }

    @Test
    void aPublicEndpointIsPreferredAndAPrivateOneGetsAWarning() throws IOException {
        gateway.daemon()
                .call(Routes.SET_ENDPOINTS, new EndpointRequest(List.of("192.168.1.5:4000")));
        NewDevice inside = api().call(Routes.ADD_DEVICE, named("one"));
        gateway.daemon()
                .call(
                        Routes.SET_ENDPOINTS,
                        new EndpointRequest(List.of("192.168.1.5", "2001:db8::7", "203.0.113.7")));
        NewDevice outside = api().call(Routes.ADD_DEVICE, named("two"));

        assertEquals("192.168.1.5:51823", field(inside, "Endpoint"));
        assertTrue(inside.warnings().toString().contains("192.168.1.5 is a private address"));
        assertEquals("203.0.113.7:51823", field(outside, "Endpoint"));
        assertEquals(List.of(), outside.warnings());
    }

    /// Linux lists the newest address first.
    @Test
    void aStableIpv6AddressIsChosenForDevicesAndEntryPoints() throws IOException {
        var kernel = gateway.host().kernel();
        var link = kernel.link("eth0");
        kernel.snapshot().addresses().stream()
                .filter(it -> it.link() == link.index())
                .forEach(it -> kernel.apply(new Change.DeleteAddress(it)));
        kernel.assign(link, "192.168.1.5/24");
        kernel.assign(link, "2001:db8::1/64", AssignedAddress.Flag.SECONDARY);
        kernel.assign(link, "2001:db8::2/64", AssignedAddress.Flag.DEPRECATED);
        kernel.assign(link, "2001:db8::3/64", AssignedAddress.Flag.MANAGETEMPADDR);
        db.powerOff(); // or it would report the former IPv4 address
        gateway.configure("websocket = 443\n");
        agents.pass(Duration.ofSeconds(15));

        NewDevice added = api().call(Routes.ADD_DEVICE, named("laptop"));

        assertEquals("[2001:db8::3]:51823", field(added, "Endpoint"));
        assertTrue(added.warnings().toString().contains("IPv4-only"), added.warnings()::toString);
        String url = String.valueOf(gateway.saved().own().entryPoint());
        assertTrue(url.contains("[2001:db8::3]"), url);
    }

    @Test
    void anEndpointAtAnotherPortOfWarrenGetsAWarning() throws IOException {
        gateway.configure("websocket = 443\n");
        String own = gateway.host().address() + ":";

        for (int port : List.of(51820, 51821, 51822, 4789, 443, 51823, 4000)) {
            var request = new DeviceRequest("at-" + port, null, null, own + port, false, null);
            String warnings = api().call(Routes.ADD_DEVICE, request).warnings().toString();
            assertEquals(
                    port != 51823 && port != 4000,
                    warnings.contains(own + 51823),
                    port + ": " + warnings);
        }
    }

    @Test
    void aNetworkNameMayHaveAnyCase() throws IOException {
        gateway.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("backend", null, false));

        NewDevice one =
                api().call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest("one", "Backend", null, null, false, null));
        NewDevice two =
                api().call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest("two", "WARREN", null, null, false, null));

        assertEquals("backend", one.device().network());
        assertEquals("warren", two.device().network());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(named("FIRST"), "already has a device named first"),
                Arguments.of(named("other"), "already named other"),
                Arguments.of(named("gateway"), "already named gateway"),
                Arguments.of(named(""), "name is invalid"),
                Arguments.of(named("a.b"), "name is invalid"),
                Arguments.of(named("a\n"), "name is invalid"),
                Arguments.of(named("a".repeat(64)), "name is invalid"),
                Arguments.of(
                        new DeviceRequest("x", null, KEY, null, false, null),
                        "first already has this public key"),
                Arguments.of(
                        new DeviceRequest("x", null, KEY.substring(1), null, false, null),
                        "malformed"),
                Arguments.of(
                        new DeviceRequest("x", null, "A".repeat(43) + "=", null, false, null),
                        "not a WireGuard public key"),
                Arguments.of(
                        new DeviceRequest("x", "nowhere", null, null, false, null),
                        "no network named nowhere"),
                Arguments.of(
                        new DeviceRequest("x", "10.100.1.0/24", null, null, false, null),
                        "no network named"),
                Arguments.of(
                        new DeviceRequest("x", null, null, "a\nPostUp = b", false, null),
                        "not an endpoint"),
                Arguments.of(
                        new DeviceRequest("x", null, null, "a_b.example", false, null),
                        "do not accept the host name"),
                Arguments.of(
                        new DeviceRequest("x", null, null, "10.100.0.1", false, null),
                        "inside the overlay"),
                Arguments.of(new DeviceRequest("x", null, null, null, false, 0L), "time to live"),
                Arguments.of(
                        new DeviceRequest("x", null, null, null, false, Long.MAX_VALUE),
                        "time to live"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakesChangeNothing(DeviceRequest request, String words) throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("first", null, KEY, null, false, null));

        assertRefusedWithoutChange(words, () -> api().call(Routes.ADD_DEVICE, request));
    }

    private void assertRefusedWithoutChange(String words, Executable action) throws IOException {
        String before = everything();
        String message = assertThrows(RefusedException.class, action).getMessage();
        assertTrue(message.contains(words), message);
        assertEquals(before, everything());
    }

    /// All state except the tunnel's forwarding sysctls, which stay on once set.
    private String everything() throws IOException {
        Path file = gateway.file("devices.json");
        return gateway.rawText().replaceAll("sysctl .* wg0 = 1\n", "")
                + tunnel().render()
                + gateway.daemon().call(Routes.ADDRESSES)
                + (Files.exists(file) ? Files.readString(file) : "");
    }

    @Test
    void nothingRemainsIfTheInterfaceCannotStart() throws IOException {
        tunnel().setBroken(true);

        assertRefusedWithoutChange(
                "no /dev/net/tun", () -> api().call(Routes.ADD_DEVICE, named("laptop")));
        assertEquals("[]", problems());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingRemainsWhicheverStepTimesOut(boolean started) throws IOException {
        String before = everything();
        int calls = 0;
        for (; !addsWithin(calls, started); calls++) {
            agents.pass(Duration.ofSeconds(1));
            assertEquals(before, everything(), "timeout after " + calls + " calls");
        }

        assertNotEquals(0, calls);
        assertEquals(List.of("laptop"), names());
    }

    private boolean addsWithin(int calls, boolean started) {
        gateway.host().timeOutAfter("reconcile", calls, started);
        try {
            api().call(Routes.ADD_DEVICE, named("laptop"));
            return true;
        } catch (IOException e) {
            assertTrue(e.getMessage().contains("in time"), e.getMessage());
            return false;
        } finally {
            gateway.host().timeOutAfter("reconcile", Long.MAX_VALUE, false);
        }
    }

    @Test
    void warrensOwnPortsAreRefused() throws IOException {
        gateway.configure("port = 51823\n");

        assertTrue(
                assertThrows(
                                RefusedException.class,
                                () -> api().call(Routes.ADD_DEVICE, named("laptop")))
                        .getMessage()
                        .contains("UDP 51823 is in use by Warren's own `port`"));
    }

    @Test
    void devicesYieldTheirPortToTheNodesOwnTunnel() throws IOException {
        String before = tunnel().render();
        api().call(Routes.ADD_DEVICE, named("laptop"));
        gateway.host().tunnel().takePort();
        gateway.configure("port = 51823\n");
        agents.pass(Duration.ofSeconds(5));
        assertEquals(before, tunnel().render());
        assertTrue(problems().contains("UDP 51823 is in use by Warren's own `port`"), problems());

        gateway.host().tunnel().refuse(null);
        gateway.configure("port = 51820\n");
        agents.pass(Duration.ofSeconds(5));
        assertEquals(1, tunnel().state().peers().size());
    }

    @Test
    void thePortIsReservedBeforeTheFirstDevice() throws IOException {
        assertTrue(gateway.host().reservedPorts().contains(51823));
        gateway.configure("device-port = 51900\n");
        assertTrue(gateway.host().reservedPorts().contains(51900));
        var _ = gateway.leave(new LeaveRequest(true));
        assertEquals(Set.of(), gateway.host().reservedPorts());
    }

    @Test
    void removingTheLastDeviceLeavesNothing() throws IOException {
        String before = everything();
        api().call(Routes.ADD_DEVICE, named("laptop"));
        assertRefusedWithoutChange(
                "no device with that name",
                () -> api().call(Routes.REMOVE_DEVICE, new DeviceRef("phone")));
        assertRefusedWithoutChange(
                "gateway of devices: laptop", () -> gateway.leave(new LeaveRequest(false)));

        api().call(Routes.REMOVE_DEVICE, new DeviceRef("LAPTOP"));

        assertEquals(before, everything());
    }

    @Test
    void keysAndAddressesSurviveRotationsARebootAndALostAddressFile() throws IOException {
        NewDevice added = api().call(Routes.ADD_DEVICE, named("laptop"));
        String peers = tunnel().render();
        gateway.daemon().call(Routes.ROTATE_KEY);
        gateway.daemon().call(Routes.ROTATE_SECRET);
        agents.pass(Duration.ofSeconds(30));

        gateway.powerOff();
        tunnel().remove();
        Files.delete(gateway.file("addresses"));
        restart();

        assertEquals(field(added, "PublicKey"), tunnel().publicKey().toBase64());
        assertEquals(peers, tunnel().render());
        assertNotEquals(
                added.device().address(),
                api().call(Routes.ADD_DEVICE, named("phone")).device().address());
    }

    private Endpoint connectFrom(String address) {
        Endpoint endpoint = Endpoint.of(IpAddress.parse(address), 4000);
        tunnel().roam(PublicKey.ofBase64(KEY), endpoint, gateway.host().instant());
        agents.pass(Duration.ofSeconds(31));
        return endpoint;
    }

    private void reboot() throws IOException {
        gateway.powerOff();
        tunnel().remove();
        restart();
    }

    private boolean startsHandshakes() throws IOException {
        return tunnel().state().peers().getFirst().persistentKeepalive() != 0;
    }

    @Test
    void afterARebootTheGatewayContactsTheLastEndpointUntilTheDeviceAnswers() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        assertFalse(startsHandshakes());
        connectFrom("198.51.100.7");
        Endpoint last = connectFrom("2001:db8::7");

        reboot();
        assertEquals(last, tunnel().endpoint(PublicKey.ofBase64(KEY)));
        assertTrue(startsHandshakes());

        Endpoint moved = connectFrom("198.51.100.8");
        assertEquals(moved, tunnel().endpoint(PublicKey.ofBase64(KEY)));
        assertFalse(startsHandshakes());
        api().call(Routes.REMOVE_DEVICE, new DeviceRef("laptop"));
        assertFalse(Files.exists(gateway.file("device-endpoints")));
    }

    @Test
    void theGatewayGivesUpOnASilentDeviceAndWhyNamesTheRestart() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        Endpoint last = connectFrom("198.51.100.7");

        reboot();
        agents.pass(Duration.ofMinutes(4));

        assertFalse(startsHandshakes());
        gateway.host().losePings(100);
        String verdict =
                gateway.daemon().call(Routes.WHY, new WhyRequest(null, "laptop")).verdict();
        assertTrue(verdict.contains("restarted; it last connected from " + last), verdict);
    }

    @Test
    void whyNamesAPathThatPassesOnlySmallPacketsToADevice() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        connectFrom("198.51.100.7");
        Daemon node = gateway.daemon();
        assertTrue(node.call(Routes.WHY, new WhyRequest(null, "laptop")).good());

        agents.network().filterTunnels(1200);

        for (WhyRequest request :
                List.of(new WhyRequest(null, "laptop"), new WhyRequest("laptop", "gateway"))) {
            String verdict = node.call(Routes.WHY, request).verdict();
            assertTrue(verdict.contains("answers small pings, but none of 1280 bytes"), verdict);
            assertTrue(verdict.contains("but transfers hang"), verdict);
        }
    }

    @Test
    void aDeviceNeedsOnlyThePacketSizeOfTheWholePath() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        agents.network().narrow(1280);
        gateway.restart();
        agents.pass(Duration.ofMinutes(3));
        connectFrom("198.51.100.7");
        agents.network().filterTunnels(1200);
        var why =
                gateway.daemon()
                        .call(Routes.WHY, new WhyRequest("laptop", db.container().toString()));
        assertTrue(why.good(), why::jsonText);
    }

    @Test
    void theGatewayTriesThePortForItsDeviceIfTheDestinationsAgentIsDown() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        connectFrom("198.51.100.7");
        db.host().namespaces().listen(db.container(), true, "0.0.0.0", 80);
        db.kill();

        assertEquals(
                "prediction: laptop reaches other:80",
                api().call(Routes.WHY, new WhyRequest("laptop", "other:80")).headline());
        assertEquals(
                "prediction: laptop does not reach other:81",
                api().call(Routes.WHY, new WhyRequest("laptop", "other:81")).headline());

        db.host().namespaces().containersCutOff = true;
        assertEquals(
                "prediction: laptop does not reach other:80",
                api().call(Routes.WHY, new WhyRequest("laptop", "other:80")).headline());
    }

    @Test
    void whyNamesHeavyLossOnThePathToADevice() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        connectFrom("198.51.100.7");
        Daemon node = gateway.daemon();
        gateway.host().losePings(20);
        assertTrue(node.call(Routes.WHY, new WhyRequest(null, "laptop")).good());

        gateway.host().losePings(70);

        for (WhyRequest request :
                List.of(new WhyRequest(null, "laptop"), new WhyRequest("laptop", "gateway"))) {
            String verdict = node.call(Routes.WHY, request).verdict();
            assertTrue(verdict.contains("answers only 6 of 20 pings"), verdict);
        }
    }

    @Test
    void whyDoesNotTakeALimitOnPingsForLoss() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        connectFrom("198.51.100.7");
        gateway.host().limitPings(5);

        for (WhyRequest request :
                List.of(new WhyRequest(null, "laptop"), new WhyRequest("laptop", "gateway"))) {
            var why = gateway.daemon().call(Routes.WHY, request);
            assertTrue(why.good(), why::jsonText);
        }
    }

    /// A gateway cannot ping a device on an isolated network, so only the source sees the loss.
    @Test
    void whyMeasuresLossThatTheGatewayDoesNotReport() throws IOException {
        var request = new DeviceRequest("laptop", null, KEY, null, false, null);
        String address = api().call(Routes.ADD_DEVICE, request).device().address();
        connectFrom("198.51.100.7");
        var question = new WhyRequest(null, "laptop");
        db.host().losePingsTo(IpAddress.parse(address), 20);
        assertTrue(db.daemon().call(Routes.WHY, question).good());

        db.host().losePingsTo(IpAddress.parse(address), 70);

        String verdict = db.daemon().call(Routes.WHY, question).verdict();
        assertTrue(verdict.contains("laptop answers only 6 of 20 pings"), verdict);
        assertTrue(verdict.contains("but transfers hang"), verdict);
    }

    /// A saturated link loses bursts too.
    @Test
    void whyLeavesLossBetweenNodesToTheChecksOfTheTunnel() throws IOException {
        gateway.host().losePings(70);
        for (String target : List.of("other", db.container().toString())) {
            var why = gateway.daemon().call(Routes.WHY, new WhyRequest(null, target));
            assertTrue(why.good(), why::jsonText);
        }
    }

    @Test
    void whySaysThatASendingDeviceIsSilentWithoutBlamingIt() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("laptop", null, KEY, null, false, null));
        connectFrom("198.51.100.7");
        gateway.host().losePings(100);

        var sending = gateway.daemon().call(Routes.WHY, new WhyRequest("laptop", "gateway"));
        assertTrue(sending.good(), sending.verdict());
        assertTrue(sending.steps().toString().contains("its tunnel has been off since then"));
        String verdict =
                gateway.daemon().call(Routes.WHY, new WhyRequest(null, "laptop")).verdict();
        assertTrue(verdict.contains("does not answer pings"), verdict);
    }

    @Test
    void aDeviceExpiresEvenWhileTheAgentIsStopped() throws IOException {
        api().call(Routes.ADD_DEVICE, new DeviceRequest("short", null, null, null, false, 60L));
        api().call(Routes.ADD_DEVICE, new DeviceRequest("long", null, null, null, false, 600L));
        agents.pass(Duration.ofSeconds(58));
        assertEquals(List.of("long", "short"), names());
        agents.pass(Duration.ofSeconds(4));
        assertEquals(List.of("long"), names());
        assertEquals(1, tunnel().state().peers().size());

        gateway.daemon().close();
        agents.pass(Duration.ofSeconds(600));
        restart();

        assertEquals(List.of(), names());
        assertFalse(gateway.rawText().contains("wrdev"));
    }

    @Test
    void aDamagedFileDisconnectsDevicesAndIsKept() throws IOException {
        NewDevice added = api().call(Routes.ADD_DEVICE, named("laptop"));
        gateway.daemon().close();
        String backup = Files.readString(gateway.file("devices.json"));
        Files.writeString(gateway.file("devices.json"), "{}");
        restart();

        assertTrue(problems().contains("devices.json is damaged"), problems());
        assertFalse(gateway.rawText().contains("wrdev"));
        assertThrows(IOException.class, () -> api().call(Routes.ADD_DEVICE, named("phone")));
        assertEquals("{}", Files.readString(gateway.file("devices.json")));

        Files.writeString(gateway.file("devices.json"), backup);
        agents.pass(Duration.ofSeconds(6));
        assertEquals(field(added, "PublicKey"), tunnel().publicKey().toBase64());
        assertEquals(List.of("laptop"), names());
    }

    /// An older release's `leave` keeps the file.
    @Test
    void theDevicesOfAnEarlierNodeAreIgnored() throws IOException {
        api().call(Routes.ADD_DEVICE, named("laptop"));
        String left = Files.readString(gateway.file("devices.json"));
        gateway.leave(new LeaveRequest(true));
        assertFalse(Files.exists(gateway.file("devices.json")));
        assertFalse(gateway.rawText().contains("wrdev"));

        Files.writeString(gateway.file("devices.json"), left);
        gateway.daemon().init(new InitRequest("again", null, List.of(), false));

        assertEquals(List.of(), names());
    }

    @Test
    void removalDisconnectsEvenIfItCannotBeSaved() throws IOException {
        api().call(Routes.ADD_DEVICE, named("laptop"));
        api().call(Routes.ADD_DEVICE, named("phone"));
        Path obstacle = Files.createDirectories(gateway.file("devices.json.new/full"));

        String message =
                assertThrows(
                                IOException.class,
                                () -> api().call(Routes.REMOVE_DEVICE, new DeviceRef("phone")))
                        .getMessage();
        assertTrue(message.contains("would return after a restart"), message);
        assertEquals(1, tunnel().state().peers().size());

        Files.delete(obstacle);
        agents.pass(Duration.ofSeconds(6));
        assertFalse(Files.readString(gateway.file("devices.json")).contains("phone"));
    }

    @Test
    void allDevicesAreDisconnectedIfAPeerCannotBeRemoved() throws IOException {
        api().call(Routes.ADD_DEVICE, named("laptop"));
        api().call(Routes.ADD_DEVICE, named("phone"));
        tunnel().setBroken(true);
        gateway.host().filter().refuse("no nft");

        api().call(Routes.REMOVE_DEVICE, new DeviceRef("phone"));

        assertNull(gateway.host().kernel().link("wrdev"));
    }

    @Test
    void aDeviceExpiresWhilePassesFail() throws IOException {
        api().call(Routes.ADD_DEVICE, named("laptop"));
        DeviceStatus guest =
                api().call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest("guest", null, null, null, false, 5L))
                        .device();
        assertTrue(gateway.rawText().contains(guest.address() + " until " + guest.expires()));
        gateway.host().filter().refuse("no nft");

        agents.pass(Duration.ofSeconds(7));

        assertEquals(1, tunnel().state().peers().size());
    }

    @Test
    void aNameDoesNotKeepItsNetworkAfterAnUnsavedRemoval() throws IOException {
        api().call(Routes.ADD_DEVICE, named("laptop"));
        api().call(
                        Routes.ADD_DEVICE,
                        new DeviceRequest("guest", "10.100.200.0/24", null, null, false, null));
        Path obstacle = Files.createDirectories(gateway.file("devices.json.new/full"));
        assertThrows(
                IOException.class, () -> api().call(Routes.REMOVE_DEVICE, new DeviceRef("guest")));
        Files.delete(obstacle);

        assertFalse(
                api().call(Routes.ADD_DEVICE, named("guest"))
                        .device()
                        .address()
                        .startsWith("10.100.200."));
    }

    @Test
    void aLaterNodeDoesNotTakeItsName() throws IOException {
        String device = api().call(Routes.ADD_DEVICE, named("third")).device().address();
        agents.join("third", db);
        agents.pass(Duration.ofSeconds(15));

        assertEquals(device, db.resolve("third"));
    }

    @Test
    void aLaterContainerTakesItsNameAndIsReported() throws IOException {
        String device = api().call(Routes.ADD_DEVICE, named("third")).device().address();
        agents.join("third", db).attach();
        agents.pass(Duration.ofSeconds(15));

        String answer = db.resolve("third");
        assertTrue(answer.matches("[0-9.]+") && !answer.equals(device), answer);

        assertTrue(problems().contains("device third shares its name"), problems());
    }

    @Test
    void aDeviceWhoseAddressIsUsedElsewhereIsDisconnected() throws IOException {
        String address = api().call(Routes.ADD_DEVICE, named("laptop")).device().address();
        gateway.daemon().close();
        Path file = gateway.file("devices.json");
        Files.writeString(file, Files.readString(file).replace(address, db.container().toString()));
        restart();
        agents.pass(Duration.ofSeconds(15));

        assertTrue(problems().contains("device laptop is disconnected"), problems());
        assertEquals(List.of(), tunnel().state().peers());
        assertFalse(gateway.rawText().contains("filter device"));
    }

    @Test
    void dnsIsRefusedWithoutNat() throws IOException {
        gateway.host().filter().lack(NftFeature.MASQUERADE);

        assertRefusedWithoutChange(
                "--no-dns", () -> api().call(Routes.ADD_DEVICE, named("laptop")));
    }

    @Test
    void aDeviceResolvesOnlyItsNetworkAndOnlyToIpv4() throws IOException {
        gateway.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false));
        NewDevice laptop = api().call(Routes.ADD_DEVICE, named("laptop"));
        NewDevice guest =
                api().call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest("guest", "back", null, null, false, null));

        assertTrue(
                resolve(laptop, "other.warren.internal", "A").contains(db.container().toString()));
        assertEquals(
                resolve(laptop, "other.warren.internal", "MX"),
                resolve(laptop, "other.warren.internal", "AAAA"));
        assertTrue(resolve(guest, "guest.back", "A").contains(guest.device().address()));
        String unknown = resolve(guest, "nothing.warren.internal", "A");
        assertEquals(unknown, resolve(guest, "other.warren.internal", "A"));
        assertEquals(unknown, resolve(laptop, "guest.warren.internal", "A"));
        assertThrows(
                RefusedException.class,
                () ->
                        gateway.daemon()
                                .call(
                                        Routes.REMOVE_NETWORK,
                                        new NetworkRequest("back", null, false)));
    }

    private String resolve(NewDevice client, String name, String type) {
        DnsQuery query = DnsQuery.parse(Dns.query(name, type), false);
        return Dns.read(
                gateway.host()
                        .dns()
                        .answer(
                                query,
                                List.of(IpAddress.parse(client.device().address())),
                                MemoryDns::noUpstream)
                        .join());
    }

    @Test
    @Tag("long")
    void aNodeHoldsAThousandDevices() throws IOException {
        NewDevice last = null;
        for (int i = 0; i < Devices.MAX; i++) {
            last = api().call(Routes.ADD_DEVICE, named("laptop-" + (1000 + i)));
        }
        agents.pass(Duration.ofSeconds(30));

        assertRefusedWithoutChange(
                "can have at most", () -> api().call(Routes.ADD_DEVICE, named("more")));
        assertEquals(Devices.MAX, tunnel().state().peers().size());
        assertTrue(db.resolve(last.device().name()).contains(last.device().address()));
        assertEquals("[]", problems());
    }

    private NewDevice addGuest(String reach, String... furtherNetworks) throws IOException {
        return api().call(
                        Routes.ADD_LIMITED_DEVICE,
                        new LimitedDeviceRequest(named("guest"), List.of(furtherNetworks), reach));
    }

    @Test
    void aLimitedDeviceReachesAndResolvesOnlyItsDestinationsOnEachNetwork() throws IOException {
        api().call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        MemoryContainer wiki = MemoryContainer.start(db, "wiki", null, null);
        MemoryContainer git =
                MemoryContainer.start(db, "git", IpAddress.parse("10.100.200.2"), null);
        MemoryContainer.start(db, "a.secret", null, null);
        IpAddress guest = IpAddress.parse(addGuest("wiki:80, git", "back").device().address());
        restart();
        agents.pass(Duration.ofSeconds(10));

        assertEquals(
                List.of(List.of(wiki.address()), List.of(git.address())),
                gateway.host().filter().rules().access().limited().stream()
                        .map(
                                it ->
                                        it.permits().stream()
                                                .flatMap(permit -> permit.sources().stream())
                                                .toList())
                        .toList());
        assertTrue(
                gateway.resolve(guest, "wiki.warren.internal").contains(wiki.address().toString()));
        assertTrue(
                gateway.resolve(guest, "git.back.warren.internal")
                        .contains(git.address().toString()));
        String unknown = gateway.resolve(guest, "nothing.warren.internal");
        for (IpAddress address : List.of(wiki.address(), db.container())) {
            String reverse =
                    String.join(".", List.of(address.toString().split("[.]")).reversed())
                            + ".in-addr.arpa";
            assertEquals(
                    address.equals(db.container()),
                    gateway.resolve(guest, reverse).equals(unknown),
                    reverse);
        }
        for (String name :
                List.of(
                        "other",
                        "gateway",
                        "a.secret",
                        "secret",
                        "a.secret.all",
                        "other.nearest")) {
            assertEquals(unknown, gateway.resolve(guest, name + ".warren.internal"), name);
        }
        assertTrue(
                api().call(Routes.WHY, new WhyRequest("guest", "wiki:22"))
                        .verdict()
                        .contains("guest may not connect to wiki:22"));

        api().call(Routes.REMOVE_DEVICE, new DeviceRef("guest"));
        assertEquals(Map.of(), gateway.components().dataPlane.attachments.reserved());
    }

    @Test
    void everyNodeListsTheDevicesEvenOfAForgottenGateway() throws IOException {
        String address = addGuest("none").device().address();
        agents.pass(Duration.ofSeconds(5));
        var expected =
                List.of(
                        new DeviceReport.Device(
                                "guest",
                                "gateway",
                                gateway.saved().own().id().toString(),
                                "warren",
                                address));
        assertEquals(expected, api().call(Routes.ALL_DEVICES).devices());
        assertEquals(
                List.of("device", "running"),
                db.daemon().call(Routes.CONTAINERS).stream()
                        .map(ClusterContainer::stateText)
                        .toList());

        gateway.powerOff();
        agents.pass(Duration.ofMinutes(1));
        db.daemon().call(Routes.FORGET, new NodeRequest("gateway"));
        agents.pass(Duration.ofMinutes(1));

        assertEquals(expected, db.daemon().call(Routes.ALL_DEVICES).devices());
    }
}
