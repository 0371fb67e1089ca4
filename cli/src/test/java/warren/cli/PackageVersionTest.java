// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The version of a package that is built from a checkout, a shallow clone or a source archive.
final class PackageVersionTest {
    private static final String PRELUDE =
            """
            set -eu
            PATH=/usr/bin:/bin source=$PACKAGING/..
            . "$source/scripts/package.sh"
            export GIT_{AUTHOR,COMMITTER}_{NAME=test,EMAIL=test@example.com} GIT_CONFIG_NOSYSTEM=1
            # commit VERSION DATE
            commit() {
                echo "<version>$1</version><!-- $2 -->" >pom.xml
                git add -A
                GIT_COMMITTER_DATE=$2 git commit -qm change
            }
            version() { package_version pom.xml <(packaging/describe-commit); }
            git -c init.defaultBranch=main init -q checkout
            cd checkout
            mkdir packaging
            cp "$PACKAGING/describe-commit" packaging
            echo '$Format:%H %ct$' >packaging/archived-commit
            echo '/packaging/archived-commit export-subst' | diff - "$source/.gitattributes"
            cp "$source/.gitattributes" .
            commit 0.1.9 2020-01-01T00:00:00Z
            commit 0.2.0 2020-01-02T05:04:05+02:00
            """;

    @TempDir Path directory;

    @BeforeEach
    void needsGit() {
        assumeTrue(Files.exists(Path.of("/usr/bin/git")), "git is not installed");
    }

    private List<String> run(String script) throws Exception {
        return new SetupShell(directory).succeed(PRELUDE + script).lines().toList();
    }

    @Test
    void aShallowCloneAndAnArchiveInsideAnotherCheckoutGiveTheSameVersion() throws Exception {
        List<String> lines =
                run(
                        """
                        git rev-parse --short=12 HEAD
                        version
                        git clone -q --depth 1 "file://$PWD" ../shallow
                        (cd ../shallow && version)
                        git archive --prefix=archive/ HEAD | tar -x
                        commit 0.3.0 2021-01-01T00:00:00Z
                        cd archive && version
                        """);
        String expected = "0.2.0-20200102030405.g" + lines.getFirst();
        assertEquals(List.of(expected, expected, expected), lines.subList(1, lines.size()));
    }

    @Test
    void changedAndUnknownSourcesAreMarkedAndDatedNow() throws Exception {
        List<String> lines = run("touch new; version; rm -rf .git; git init -qb main ..; version");
        assertTrue(lines.get(0).matches("0.2.0-20(?!20)\\d{12}.g\\w{12}.dirty"), lines::toString);
        assertTrue(lines.get(1).matches("0.2.0-20(?!20)\\d{12}"), lines::toString);
    }

    @Test
    void dpkgAndRpmSortLaterBuildsHigher() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/dpkg")), "dpkg is not installed");
        assumeTrue(Files.exists(Path.of("/usr/bin/rpm")), "rpm is not installed");
        List<String> ascending =
                run(
                        """
                        previous=0.1.0
                        check() {
                            dpkg --compare-versions "$previous" lt "$(version)"
                            [[ $(rpm --eval "%{lua:print(rpm.vercmp('$previous', '$(version)'))}") == -1 ]]
                            previous=$(version)
                            echo "$previous"
                        }
                        check
                        for day in 3 4 5 6 7; do commit 0.2.0 2020-01-0${day}T00:00:00Z; check; done
                        touch new; check
                        commit 0.10.0-rc1 2020-02-01T00:00:00Z; check
                        commit 0.10.0 2020-01-31T00:00:00Z; check
                        """);
        assertEquals(9, ascending.size());
    }
}
