// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Machine;
import warren.systemtest.Manual;

/// What installing, upgrading and removing do to the rest of a host. The tarball's scripts run the
/// same maintainer scripts as the `.deb` and `.rpm`. Warren and the system's programs are mocks.
@Tag("root")
final class MaintainerScriptsTest {
    private static final String UNIT = "/usr/lib/systemd/system/warren.service";

    /// Makes `/usr` disposable, and hides any Warren and CNI plugins of the real host.
    private static final String HOST =
            """
            mkdir -p /run/usr/upper /run/usr/work /run/mocks /run/systemd/system /run/udev
            mount -t overlay -o lowerdir=/usr,upperdir=/run/usr/upper,workdir=/run/usr/work overlay /usr
            mount -t tmpfs tmpfs /opt
            rm -rf /usr/lib/warren /usr/lib/cni /usr/libexec/cni /usr/local/libexec /usr/sbin/policy-rc.d
            rm -f /usr/lib/systemd/system/warren* /etc/systemd /etc/debian_version
            touch /etc/debian_version /run/calls
            perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(Local => "/run/udev/control") or die'
            """;

    private static final String TARBALL =
            """
            mkdir -p /run/tarball/bin /run/tarball/system/usr/lib/systemd/system /run/tarball/system/usr/share/warren
            cd /run/tarball
            cp -r "$packaging/maintainer" "$packaging/tarball/install" "$packaging/tarball/uninstall" .
            cp "$packaging/tarball/common.sh" maintainer
            cp "$packaging/systemd/warren.service" system/usr/lib/systemd/system
            cp "$packaging/agent.conf" system/usr/share/warren
            cp /bin/true bin/warren
            chmod +x maintainer/*
            touch doc
            """;

    /// Starting the service runs the installed unit's `ExecStartPre`.
    private static final String SYSTEMCTL =
            """
            case $* in *restart*warren.service) sed -n 's/^ExecStartPre=[-+]*//p' %s | sh ;; esac
            """
                    .formatted(UNIT);

    /// The directories that nerdctl searches; it uses only the first that exists.
    private static final String PLUGIN_DIRECTORIES =
            "/opt/cni/bin /usr/local/libexec/cni /usr/local/lib/cni /usr/libexec/cni /usr/lib/cni";

    @AutoClose private final Machine host = new Machine("host");

    @BeforeEach
    void prepare() {
        host.export("packaging", Manual.ROOT.resolve("packaging").toString());
        host.sh(TARBALL + HOST);
        host.prependToPath("/run/mocks");
        mock("systemctl", SYSTEMCTL);
        for (String program :
                List.of(
                        "networkctl",
                        "nmcli",
                        "sysctl",
                        "udevadm",
                        "restorecon",
                        "systemd-sysusers")) {
            mock(program, "");
        }
        mock("dpkg-query", "false");
        mock("rpm", "false");
    }

    private void mock(String program, String body) {
        host.write(
                "/run/mocks/" + program, "#!/bin/sh\necho \"${0##*/} $*\" >>/run/calls\n" + body);
        host.sh("chmod +x /run/mocks/" + program);
    }

    private List<String> calls(String pattern) {
        return host.sh("cat /run/calls").lines().filter(call -> call.matches(pattern)).toList();
    }

    private void install() {
        host.sh("/run/tarball/install");
    }

    private void purge() {
        host.sh("/usr/lib/warren/uninstall --purge");
    }

    private String pluginDirectories() {
        return host.sh("ls -dU " + PLUGIN_DIRECTORIES + " 2>/dev/null | xargs").strip();
    }

    /// With netplan before 1.2, `networkctl reload` restarts DHCP and drops foreign addresses.
    @Test
    void onlyWarrensOwnLinksAndUnitsAreTouched() {
        install();
        install();
        purge();
        assertEquals(List.of(), calls("(networkctl|nmcli|sysctl) .*"));
        assertEquals(
                List.of("udevadm trigger --subsystem-match=net --attr-match=ifalias=warren"),
                calls("udevadm trigger.*"));
        assertEquals(List.of(), calls("systemctl (?!daemon-reload$|is-active|.* warren).*"));
    }

    /// containerd 2.1 exits when the directory that it watches is deleted.
    @Test
    void removalKeepsEmptyDirectoriesOfOtherPrograms() {
        host.sh("mkdir -p /etc/cni/net.d " + PLUGIN_DIRECTORIES);
        install();
        install();
        purge();
        assertTrue(host.succeeds("test", "-d", "/etc/cni/net.d"));
        assertEquals(PLUGIN_DIRECTORIES, pluginDirectories());
    }

    @Test
    void theServiceCreatesNoPluginDirectory() {
        install();
        assertEquals("", pluginDirectories());
        assertTrue(host.succeeds("test", "-d", "/opt/cni"), "the sandbox needs the parent");
        purge();
        assertFalse(host.succeeds("test", "-e", "/opt/cni"));
    }

    /// A copy inherits its directory's SELinux label, and systemd does not execute `lib_t`.
    @Test
    void theTarballRelabelsItsFilesBeforeTheServiceStarts() {
        mock(
                "restorecon",
                "test -x /usr/lib/warren/bin/warren || echo 'restorecon too early' >>/run/calls");
        install();
        assertEquals(
                List.of(
                        "restorecon -R /usr/lib/warren",
                        "restorecon -f /usr/lib/warren/installed-files",
                        "systemctl restart warren.service"),
                calls("restorecon .*|systemctl restart .*"));
    }
}
