// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Command;
import warren.lab.Machine;
import warren.systemtest.Manual;

/// `./dev release` with empty packages: what it keeps, and what it refuses to sign.
/// `testing/systemtest/repositories` lets apt and dnf read a real release.
@Tag("root")
@Tag("long")
final class ReleaseCommandTest {
    private static final String SETUP =
            """
            mkdir -m 700 /run/keys; mkdir /run/www; cd /run
            ip link set lo up
            busybox httpd -p 127.0.0.1:80 -h /run/www
            key() { gpg --quiet --batch --passphrase '' --quick-generate-key "$@" sign never; }
            fingerprint() { gpg --with-colons --list-keys "$1" | awk -F : '$1 == "fpr" { print $10 }'; }
            key ours rsa3072; key theirs rsa3072; key curved ed25519; key offline rsa3072
            ours=$(fingerprint ours); stub=$(fingerprint offline)
            gpg --quiet --batch --passphrase '' --quick-add-key $ours ed25519 sign
            gpg --quiet --batch --passphrase '' --quick-add-key $stub ed25519 sign
            gpg --quiet --batch --yes --delete-secret-keys "$stub!"
            runtime=tree/usr/lib/warren/runtime
            mkdir -p $runtime; echo 'JAVA_VERSION="25.0.99"' >$runtime/release
            for package in 0.9.0-1:amd64 0.9.0-1:arm64 0.10.0-2:amd64 0.10.0-2:arm64; do
              version=${package%:*} architecture=${package#*:}
              mkdir -p tree/DEBIAN $version-$architecture
              printf '%s\\n' 'Package: warren' "Version: $version" "Architecture: $architecture" \\
                'Maintainer: test' 'Description: test' >tree/DEBIAN/control
              dpkg-deb --build tree $version-$architecture
              (cd $version-$architecture; sha256sum warren* >SHA256SUMS)
            done
            mkdir old-java; echo 'JAVA_VERSION="25.0.5"' >$runtime/release
            dpkg-deb --build tree old-java; (cd old-java; sha256sum warren* >SHA256SUMS)
            cp -r 0.10.0-2-arm64 damaged; echo >>damaged/warren_0.10.0-2_arm64.deb
            """;

    private static final String OLD = "/run/www/versions/0.9.0-1";
    private static final String OPTIONS = "--key ours --url http://127.0.0.1 --output www ";

    @AutoClose private static Machine host;

    @BeforeAll
    static void createKeysAndPackages() {
        host = new Machine("host");
        host.export("GNUPGHOME", "/run/keys");
        host.export("no_proxy", "*");
        host.export("dev", Manual.ROOT.resolve("dev").toString());
        host.sh(SETUP);
        release(OPTIONS + "0.9.0-1-amd64").orFail();
        host.sh("cp -a /run/www /run/first");
    }

    @BeforeEach
    void restoreTheFirstRelease() {
        host.sh("rm -rf /run/www/* /run/fresh; cp -a /run/first/. /run/www");
    }

    private static Command.Result release(String arguments) {
        return host.run("sh", "-c", "cd /run && \"$dev\" release " + arguments);
    }

    private static String snapshot() {
        return host.sh("cd /run/www; find . | sort; find . -type f | sort | xargs sha256sum");
    }

    private static void assertRefused(String arguments, String reason) {
        String before = snapshot();
        Command.Result result = release(arguments);
        assertTrue(result.exit() == 1 && result.err().contains(reason), result::toString);
        assertEquals(before, snapshot());
    }

    @ParameterizedTest
    @CsvSource({"www, ''", "fresh, --download"})
    void keepsEarlierVersionsAndIndexesEachArchitecture(String output, String option) {
        release(OPTIONS + option + " --output " + output + " 0.10.0-2-amd64 0.10.0-2-arm64")
                .orFail();

        assertEquals(
                """
                using RSA
                Good signature
                0.9.0-1
                0.10.0-2
                amd64/Packages:Filename: versions/0.10.0-2/warren_0.10.0-2_amd64.deb
                amd64/Packages:Filename: versions/0.9.0-1/warren_0.9.0-1_amd64.deb
                arm64/Packages:Filename: versions/0.10.0-2/warren_0.10.0-2_arm64.deb
                """,
                host.sh(
                        """
                        cd /run/%s
                        diff -r /run/first/versions/0.9.0-1 versions/0.9.0-1
                        gpg --verify dists/stable/InRelease 2>&1 | grep -o 'using RSA\\|Good signature'
                        cat versions/index
                        grep ^Filename dists/stable/main/*/Packages | sed 's/.*binary-//' | LC_ALL=C sort
                        """
                                .formatted(output)));
    }

    @ParameterizedTest
    @CsvSource({
        "echo >>warren_0.9.0-1_amd64.deb, differ from their signed checksums",
        "cp warren_0.9.0-1_amd64.deb added.deb, differ from their signed checksums",
        "cp warren_0.9.0-1_amd64.deb SHA256SUMS_amd64.deb, differ from their signed checksums",
        "gpg --yes -u theirs --armor --detach-sign SHA256SUMS, is not signed by"
    })
    void signsNoIndexOfAnAlteredVersion(String change, String reason) {
        host.sh("cd " + OLD + "; " + change);
        assertRefused(OPTIONS + "0.10.0-2-amd64", reason);
    }

    @Test
    void withdrawsAVersionAsTheGuideSays() {
        release(OPTIONS + "0.10.0-2-amd64 0.10.0-2-arm64").orFail();
        host.sh("rm -r " + OLD);
        release(OPTIONS + "www/versions/0.10.0-2").orFail();
        assertEquals("0.10.0-2\n", host.sh("cat /run/www/versions/index"));
    }

    @Test
    void downloadsNoAlteredVersion() {
        host.sh("echo >>" + OLD + "/warren_0.9.0-1_amd64.deb");
        assertRefused(OPTIONS + "--output fresh --download 0.10.0-2-amd64", "differ from");
        assertEquals("", host.sh("ls -A /run/fresh"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '|',
            value = {
                "--key nobody, has no secret key",
                "--key curved, must be an RSA key",
                "--key offline, has only the subkeys",
                "--url example.com, --url must look like",
                "--url \"https://example.com/';id;'\", --url must look like",
                "--url https://me:secret@example.com, --url must look like",
                "--url http://127.0.0.1/none --download, a first release needs no --download",
                "damaged, do not match its SHA256SUMS",
                "0.9.0-1-arm64, of different commits",
                "old-java, a release needs the security fixes",
                "keys, must hold the packages",
                "missing, is not a directory"
            })
    void refusesBadInput(String arguments, String reason) {
        assertRefused(OPTIONS + arguments + " 0.10.0-2-amd64", reason);
    }
}
