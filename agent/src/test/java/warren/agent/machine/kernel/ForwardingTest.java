// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.sysctl.LinkSetting;

/// The sysctls of the uplinks before, while and after the node has containers.
class ForwardingTest {
    private final FakeKernel kernel = new FakeKernel();

    @BeforeEach
    void links() {
        up("eth0");
        up("docker0");
        up("veth0123456");
    }

    private void up(String name) {
        Link link = kernel.addLink(name, "veth", 1500, null);
        kernel.apply(new Change.SetLink(link.index(), LinkSettings.NONE.withUp(true)));
    }

    private String on() throws IOException {
        Forwarding.on(kernel.snapshot(), kernel).forEach(kernel::apply);
        return settings();
    }

    private String settings() {
        return kernel.render()
                .lines()
                .filter(line -> line.startsWith("sysctl"))
                .toList()
                .toString();
    }

    @Test
    void uplinksForwardAndKeepAcceptingRouterAdvertisements() throws IOException {
        on();
        up("eth1");
        assertEquals(
                "[sysctl IPV4_FORWARDING eth0 = 1, sysctl IPV4_FORWARDING eth1 = 1,"
                        + " sysctl IPV4_TAG all = 22326, sysctl IPV4_TAG eth0 = 22354,"
                        + " sysctl IPV4_TAG eth1 = 22354,"
                        + " sysctl IPV6_ACCEPT_RA eth0 = 2, sysctl IPV6_ACCEPT_RA eth1 = 2,"
                        + " sysctl IPV6_FORWARDING all = 2]",
                on());
        assertEquals(List.of("eth0", "eth1"), borrowed().ipv4());
        assertNotNull(borrowed().ipv6());
        Forwarding.off(kernel.snapshot(), kernel).forEach(kernel::apply);
        assertEquals("[]", settings());
    }

    private Forwarding.Borrowed borrowed() throws IOException {
        return Forwarding.borrowed(kernel.snapshot(), kernel, true);
    }

    @Test
    void ipv6BelongsToAnAdministratorWhoEnablesItLater() throws IOException {
        on();
        kernel.apply(new Change.Set(LinkSetting.IPV6_FORWARDING, "all", 1));
        on();
        assertNull(borrowed().ipv6());

        Forwarding.off(kernel.snapshot(), kernel).forEach(kernel::apply);
        assertEquals(
                "[sysctl IPV6_ACCEPT_RA eth0 = 2, sysctl IPV6_FORWARDING all = 1]", settings());
    }

    @Test
    void forcedForwardingIsSetAgainAfterTheWriteThatResetsIt() throws IOException {
        var forced = new Change.Set(LinkSetting.IPV6_FORCE_FORWARDING, "eth0", 1);
        kernel.apply(forced);
        on();

        List<Change> off = Forwarding.off(kernel.snapshot(), kernel);
        int reset = off.indexOf(new Change.Set(LinkSetting.IPV6_FORWARDING, "all", 0));
        assertEquals(forced, off.get(reset + 1));
    }

    @Test
    void ipv6ThatThePreviousReleaseEnabledStaysWarrens() throws IOException {
        kernel.apply(new Change.Set(LinkSetting.IPV4_TAG, "all", 0x5752));
        kernel.apply(new Change.Set(LinkSetting.IPV6_FORWARDING, "all", 1));
        assertNotNull(borrowed().ipv6());
        on();
        assertNotNull(borrowed().ipv6());
    }

    @Test
    void leavesARouterUnchanged() throws IOException {
        for (String link : List.of("all", "eth0")) {
            kernel.apply(new Change.Set(LinkSetting.IPV4_FORWARDING, link, 1));
            kernel.apply(new Change.Set(LinkSetting.IPV6_FORWARDING, link, 1));
        }
        String before = settings();
        assertEquals(before, on());
        assertEquals(Forwarding.Borrowed.NONE, borrowed());
        Forwarding.off(kernel.snapshot(), kernel).forEach(kernel::apply);
        assertEquals(before, settings());
    }
}
