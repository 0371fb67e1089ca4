// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Command;

/// The tags that each command of `./dev` excludes, from the real scripts with Maven replaced.
/// Maven's default is the quick tier, so a command that relied on it would silently lose tests.
final class TestTiersTest {
    private static final String HARNESS =
            """
            set -u
            root=$1 results=$1 WARREN_SEED=1
            cp ../pom.xml "$root"
            for script in junit test soak bench; do . ../scripts/$script.sh; done
            for stub in is_root ready ready_for_tests say record_reports list_tests compgen; do
                eval "$stub() { :; }"
            done
            step() { "${@:2}"; }
            maven() {
                local each tags=none
                for each; do [[ $each != -P* ]] || tags=$(tags_excluded_by "${each#-P}"); done
                for each; do [[ $each != -Dtest.excludedGroups=* ]] || tags=${each#*=}; done
                echo "[$tags]"
            }
            eval "$2"
            """;

    @TempDir Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "test_command --quick | [long,soak,root]",
                "test_command -Dtest=A | [long,soak]",
                "is_root() { false; }; test_command -Dtest=A | [long,soak,root]",
                "test_command --all -Dtest=A | [soak]",
                "integration_command | [soak]",
                "soak_large | []",
                "bench_nodes cni | []"
            })
    void eachCommandChoosesItsTags(String command, String excluded) {
        assertEquals(excluded, run(command));
    }

    @Test
    void theQuickTierIsMavensDefaultAndInstallsNoTestTools() {
        assertEquals(
                run(
                        ". ../scripts/build.sh; echo \"[$(pom_property . test.excludedGroups | head -n 1)]\""),
                run("ready_for_tests() { exit 1; }; test_command --quick"));
    }

    /// Otherwise the profile would silently omit the class.
    @ParameterizedTest
    @CsvSource({
        "docker, new Docker(Cluster)?[(]",
        "scalable, \"warren[.](seeds|agents|paths|megabytes|containers|nodes|lookups|rotations)"
    })
    void classesHaveTheTagOfTheProfileThatAffectsThem(String tag, String use) {
        String untagged =
                "grep -rlE --include='*Test.java' '%s' ../*/src/test/java | xargs grep -L '@Tag(\"%s\")' | grep -v TestTiersTest || true";
        assertEquals("", run(untagged.formatted(use, tag)));
    }

    /// Surefire ignores a name that matches nothing.
    @Test
    void theClassesThatProfilesNameExist() {
        String names = "sed -n '/<test>/p' ../pom.xml | grep -oE '[A-Za-z]+Test'";
        assertNotEquals("", run(names));
        assertEquals(
                "",
                run(
                        "for name in $("
                                + names
                                + "); do find ../*/src/test -name $name.java | grep -q . || echo $name; done"));
    }

    private String run(String command) {
        return Command.run("bash", "-c", HARNESS, "bash", root.toString(), command)
                .orFail()
                .out()
                .strip();
    }
}
