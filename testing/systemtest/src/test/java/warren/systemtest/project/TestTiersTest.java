// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Command;
import warren.systemtest.Manual;

/// Which tests each command of `./dev` selects.
final class TestTiersTest {
    /// A class whose methods are named after their tags, on a machine that can run all of them.
    private static final String TESTS =
            """
            for tag in plain root kernel long soak; do
                printf 'warren.net.OneTest\\t%s\\t%s\\tid\\n' $tag "${tag#plain}"
            done >list
            printf 'warren.net.OneBenchmark\\tbenchmark\\t\\tid\\n' >>list
            for stub in is_root unshare plan_linters plan_variants; do eval "$stub() { :; }"; done
            run_tests() { cut -f 2 "$job_directory/tests.tsv" >>ran; }
            """;

    private final DevScripts dev;

    TestTiersTest(@TempDir Path root) {
        dev = new DevScripts(root);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ready_for_tests() { exit 1; }; test_command --quick | plain",
                "test_command | kernel plain root",
                "test_command --all | kernel long plain root",
                "test_command --all -Dgroups=root,long | long root",
                "test_command --all -Dtest=OneTest#lo*,warren/net/OneTest#root | long root",
                "test_command -Dtest=OneTest#plain+root | plain root",
                "test_command '-Dtest=OneTest#plain(int, long)[2], OneBenchmark.java,' | benchmark plain",
                "test_command --quick -Dtest=OneTest#soak --all -Dtest.excludedGroups= | soak",
                "is_root() { false; }; test_command --all -Dtest=OneTest#long | long",
                "test_command --quick -Dtest=net/src/test/java/warren/net/OneTest.java | plain",
                "sed -i s/OneTest/OneTests/ list; test_command --quick | plain",
                "sed -i 's/OneTest/One$Two/' list; test_command --quick '-Dtest=One$Two' | plain",
                "test_command -Dtest=OneBenchmark | benchmark",
                "kernel_command trixie | kernel",
                "soak_command large | soak"
            })
    void eachCommandSelectsItsTests(String command, String ran) {
        assertEquals(ran + "\nexit 0", dev.summary(TESTS + command + " >&2 && sort ran | xargs"));
    }

    @ParameterizedTest
    @CsvSource({
        "neTest, neTest matches no test",
        "OneTest#plain+roo, OneTest#roo matches no test",
        "'OneTest,Typo(', Typo( matches no test",
        "OneTest#long, add --all",
        "OneTest#soak, add --all -Dtest.excludedGroups="
    })
    void aSelectionThatMatchesNothingFails(String selection, String message) {
        String summary = dev.summary(TESTS + "test_command '-Dtest=" + selection + "'");
        assertTrue(summary.contains(message) && summary.endsWith("exit 1"), summary);
    }

    @Test
    void aClassThatRunsOnlyInPartIsPointedOut() {
        String output = dev.summary(TESTS + "test_command -Dtest=OneTest 2>&1");
        assertTrue(output.contains("leaves out 2 of the tests in OneTest"), output);
    }

    @Test
    void aMistypedOptionKeepsTheLastResults() {
        String script =
                "(counted job a true) >&2; (test_command --quik) || test -e \"$results/a/log\"";
        assertEquals("exit 0", dev.summary(script));
    }

    @ParameterizedTest
    @CsvSource({"is_root, they need root", "unshare, they need namespaces"})
    void withoutPrivilegesTheOtherTestsRunButCiFails(String failing, String reason) {
        String script = TESTS + failing + "() { false; }; test_command && cat ran";
        String summary = dev.summary("CI=false\n" + script);
        assertTrue(summary.contains("SKIPPED 2 tests: " + reason), summary);
        assertTrue(summary.endsWith(" 2 skipped\nplain\nexit 0"), summary);
        assertEquals(1, dev.run(script).exit());
    }

    /// @param jobs a regular expression for the sorted names
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "test_command --quick | quick",
                "test_command | ci linters",
                "test_command --all | all fuzzing linters no-fast-path the .deb( tunnel){3}",
                "test_command --all -Dtest=OneTest | all",
                "run_soaks nft | nft nft nft",
                "run_soaks kernels | all all all two guests.*",
                "run_soaks docker | oldest-docker"
            })
    void eachCommandPlansItsProfilesAndChecks(String command, String jobs) {
        String stubs =
                """
                for stub in is_root unshare compile_tests run_jobs; do eval "$stub() { :; }"; done
                counted() { "$@"; }
                job() { echo "$1"; }
                plan_tests() { echo "$2"; }
                plan_linters() { echo linters; }
                plan_fuzzing() { echo fuzzing; }
                """;
        String planned = dev.run(stubs + command + " | LC_ALL=C sort | xargs").out().strip();
        assertTrue(planned.matches(jobs), planned);
    }

    @ParameterizedTest
    @CsvSource({"'root,alone', alone", "root, ordinary"})
    void aTagDecidesWhetherAJobRunsAlone(String tags, String kind) {
        String script =
                """
                printf 'warren.net.OneTest\\talone\\t%s\\tid\\n' >list
                compile_tests && plan_tests '' ci && echo "${job_kinds[net as root]:-ordinary}"
                """;
        assertEquals(kind + "\nexit 0", dev.summary(script.formatted(tags)));
    }

    /// Maven always excludes the tests that need a guest.
    @Test
    void theQuickTierIsMavensDefault() {
        assertEquals(
                dev.summary("echo $(pom_property . test.excludedGroups | head -n 1),kernel"),
                dev.summary("profile_value quick test.excludedGroups"));
    }

    /// Otherwise the profile would silently omit the class.
    @ParameterizedTest
    @CsvSource({
        "docker, new Docker(Cluster)?[(]",
        "scalable, \"warren[.](seeds|agents|paths[^.]|megabytes|containers|nodes|lookups|rotations|updates|restarts|bulkSeconds)|Variants[.]of"
    })
    void classesHaveTheTagOfTheProfileThatAffectsThem(String tag, String use) {
        String untagged =
                "grep -rlE --include='*Test.java' '%s' ../*/src/test/java ../../*/src/test/java | xargs grep -L '@Tag(\"%s\")' | grep -v TestTiersTest";
        assertEquals("", Command.run("sh", "-c", untagged.formatted(use, tag)).out());
    }

    @Test
    void theClassesThatProfilesAndDurationsNameExist() {
        String text = dev.run("grep '<test>' pom.xml; cat scripts/durations.tsv").out();
        List<String> names = Manual.find("(\\w+Test)\\b", text);
        String files =
                Command.run("sh", "-c", "find ../*/src/test/java ../../*/src/test/java")
                        .orFail()
                        .out();
        assertFalse(names.isEmpty());
        assertEquals(
                List.of(),
                names.stream().filter(name -> !files.contains("/" + name + ".java")).toList());
    }
}
