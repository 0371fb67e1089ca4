// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Command;
import warren.lab.Machine;
import warren.systemtest.CloudInitFile;
import warren.systemtest.Manual;

/// How a release's `install.sh` treats each kind of host, with mock package managers.
/// `testing/systemtest/repositories` runs it with the real ones.
@Tag("root")
@Tag("long")
final class InstallScriptTest {
    private static final String PACKAGES =
            """
            deb amd64 0.2.0-1.ga
            deb arm64 0.2.0-1.ga
            rpm amd64 0.2.0-1.ga
            deb amd64 0.2.0-2.gb
            deb amd64 0.2.10-3.gc""";

    /// Makes `/usr` disposable, and hides the real host's repositories.
    private static final String HOST =
            """
            mkdir -p /run/usr/upper /run/usr/work /run/mocks
            mount -t overlay -o lowerdir=/usr,upperdir=/run/usr/upper,workdir=/run/usr/work overlay /usr
            rm -rf /usr/lib/warren /usr/bin/warren /etc/os-release /etc/apt /etc/yum.repos.d /etc/pki
            cp /bin/true /usr/bin/warren
            touch /run/calls
            """;

    private static final String FILES =
            "/etc/apt/sources.list.d/warren.sources /etc/apt/keyrings/warren.asc";

    @AutoClose private final Machine host = new Machine("host");

    @BeforeEach
    void prepare() throws IOException {
        host.sh(HOST);
        host.write(
                "/run/install.sh",
                Manual.read(Manual.ROOT.resolve("packaging/release/install.sh"))
                        .replace("@URL@", "https://example.com/warren")
                        .replace("@KEY@", "the key")
                        .replace("@PACKAGES@", PACKAGES));
        host.prependToPath("/run/mocks");
        List.of("apt-get", "apt-mark", "dnf", "sleep").forEach(program -> mock(program, ""));
        mock("apt-cache", "echo 'release o=Warren,a=stable'");
        mock("rpm", "false");
        system("debian", "", "13", "x86_64", 64);
    }

    private void mock(String program, String body) {
        host.write(
                "/run/mocks/" + program, "#!/bin/sh\necho \"${0##*/} $*\" >>/run/calls\n" + body);
        host.sh("chmod +x /run/mocks/" + program);
    }

    private void system(String id, String like, String version, String machine, int bits) {
        host.write(
                "/etc/os-release",
                "ID=%s\nID_LIKE='%s'\nVERSION_ID='%s'\nPRETTY_NAME='%1$s %3$s'\n"
                        .formatted(id, like, version));
        mock("uname", "[ $1 = -r ] && echo 6.1.0 || echo " + machine);
        String glibc = id.equals("amzn") ? "2.26" : "2.34";
        mock("getconf", "[ $1 = LONG_BIT ] && echo " + bits + " || echo glibc " + glibc);
    }

    private Command.Result install(String arguments) {
        return host.run("sh", "-c", "cat /run/install.sh | sh -s -- " + arguments);
    }

    private List<String> installations() {
        return host.sh("cat /run/calls")
                .lines()
                .filter(call -> call.matches("(apt-get|dnf) .*(install|upgrade) .*"))
                .map(call -> call.replaceAll(" .* ", " "))
                .toList();
    }

    private void assertRefused(String arguments, String reason) {
        Command.Result result = install(arguments);
        assertTrue(result.exit() == 1 && result.err().contains(reason), result::toString);
        assertEquals(List.of(), installations());
    }

    @ParameterizedTest
    @CsvSource({
        "debian, '', 11, aarch64, '', apt-get warren",
        "debian, '', '', x86_64, 0.2.0, apt-get warren=0.2.0-2.gb",
        "ubuntu, debian, 22.04, x86_64, 0.2.0-1.ga, apt-get warren=0.2.0-1.ga",
        "linuxmint, ubuntu debian, 21, x86_64, '', apt-get warren",
        "rhel, fedora, 10.0, x86_64, '', dnf warren",
        "fedora, '', 43, x86_64, 0.2.0, dnf warren-0.2.0-1.ga"
    })
    void installs(
            String id, String like, String version, String machine, String wanted, String call) {
        system(id, like, version, machine, 64);
        install(wanted).orFail();
        assertEquals(List.of(call), installations());
    }

    @ParameterizedTest
    @CsvSource({
        "debian, '', 10, x86_64, 64, debian 10 is too old",
        "ubuntu, debian, 20.04, x86_64, 64, is too old",
        "rocky, rhel centos fedora, 8.10, x86_64, 64, is too old",
        "amzn, centos rhel fedora, 2, x86_64, 64, lacks glibc 2.28",
        "alpine, '', 3.22, x86_64, 64, alpine 3.22 is not supported",
        "raspbian, debian, 12, aarch64, 32, is 32-bit",
        "debian, '', 13, riscv64, 64, riscv64 is not supported",
        "fedora, '', 43, aarch64, 64, no .rpm package for arm64"
    })
    void refusesWithoutAChange(
            String id, String like, String version, String machine, int bits, String reason) {
        system(id, like, version, machine, bits);
        assertRefused("", reason);
        assertEquals("", host.sh("ls -d /etc/apt /etc/yum.repos.d /etc/pki 2>/dev/null || true"));
    }

    @Test
    void refusesAnUnknownVersionATarballInstallationAndAnOrdinaryUser() {
        assertRefused("0.2.1", "no version 0.2.1");
        assertRefused("'0.*'", "no version 0.*");
        host.sh("mkdir /usr/lib/warren; touch /usr/lib/warren/installed-files");
        assertRefused("", "installed from a tarball");
        mock("id", "echo 1000");
        assertRefused("", "needs root");
    }

    /// apt still lists the repository, from the previous update.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Err:1 https://example.com/warren stable InRelease",
                "Err:1 https://redirected.example.com stable InRelease\nW: Failed to fetch https://example.com/warren/dists/stable/InRelease  BADSIG"
            })
    void anUnreadableRepositoryLeavesThePreviousFilesInPlace(String error) {
        host.sh("mkdir -p /etc/apt/sources.list.d /etc/apt/keyrings; echo previous | tee " + FILES);
        mock("apt-get", "echo '" + error + "'");
        assertRefused("", "cannot read or verify the repository");
        assertEquals("previous\nprevious\n", host.sh("cat " + FILES));
    }

    @ParameterizedTest
    @CsvSource({"warren, 0", "'other,warren*', 0", "warren-0.2.1*, 1", "'', 1"})
    void keepsDnfsExclusionsAndUpgradesUnlessTheyCoverAllVersions(String excluded, int upgrades) {
        system("fedora", "", "43", "x86_64", 64);
        mock("rpm", "");
        String line = "excludepkgs=" + excluded + "\n";
        host.sh("mkdir /etc/yum.repos.d");
        host.write("/etc/yum.repos.d/warren.repo", line);
        install("").orFail();
        assertEquals(upgrades, installations().size());
        assertTrue(host.sh("cat /etc/yum.repos.d/warren.repo").endsWith(line));
    }

    @Test
    void anotherBrokenRepositoryDoesNotMatter() {
        mock(
                "apt-get",
                "[ $1 = install ] || { echo 'Err:1 https://example.com/other x'; exit 100; }");
        install("").orFail();
    }

    @Test
    void waitsForAnotherAptProcess() {
        mock(
                "apt-get",
                "[ $(grep -c ^sleep /run/calls) = 2 ] || { echo 'E: Could not get lock'; exit 100; }");
        install("").orFail();
        assertEquals(List.of("apt-get warren"), installations());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error: can't create transaction lock on /var/lib/rpm/.rpm.lock",
                "error: can't create keyring lock on /usr/lib/sysimage/rpm/.keyring.lock",
                "Transaction failed: Rpm transaction failed."
            })
    void waitsForAnotherRpmProcessButNotForOtherErrors(String locked) {
        system("fedora", "", "43", "x86_64", 64);
        String ifInstalling = "[ $2 != install ] || ";
        mock(
                "dnf",
                ifInstalling + "{ echo 'Rpm transaction failed.\n  - no space left'; exit 1; }");
        assertTrue(install("").err().contains("no space left"));
        assertEquals(1, installations().size());

        mock(
                "dnf",
                ifInstalling
                        + "[ $(grep -c ^sleep /run/calls) = 2 ] || { echo \""
                        + locked
                        + "\"; exit 1; }");
        install("").orFail();
        assertEquals(4, installations().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"user-data.yaml", "all-at-once.yaml", "image.yaml"})
    void theCloudInitExamplesRetryAFailedInstallation(String name) throws IOException {
        host.sh("rm /usr/bin/warren");
        mock(
                "curl",
                "echo '[ $(grep -c ^sleep /run/calls) = 2 ] && cp /run/mocks/sleep /run/mocks/warren' >$3");
        host.run("sh", "-c", CloudInitFile.read(name).prepare(host)).orFail();
        assertEquals(
                List.of("curl", "sleep", "curl", "sleep", "curl", "warren"),
                Manual.find("(?m)^(\\w+) ", host.sh("cat /run/calls")));
    }

    /// With `-x`, a shell prints each command that it runs, even an assignment. The script is cut
    /// after every line, and after each of its last bytes.
    @Test
    void aDownloadThatWasCutShortRunsNothing() {
        String cut =
                """
                cd /run; size=$(wc -c <install.sh)
                for length in $(grep -b '' install.sh | cut -d: -f1) $(seq $((size - 100)) $((size - 2))); do
                  for shell in sh bash; do head -c $length install.sh | $shell -x 2>&1; done
                done | grep -c '^+' || true
                """;
        assertEquals("0\n", host.sh(cut));
        assertTrue(host.sh("sh -x </run/install.sh 2>&1").startsWith("+ "));
    }
}
