// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.systemtest.Manual.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.lab.Command;
import warren.systemtest.Manual;

/// Checks references within the checkout and the installed manual. External URLs are not fetched.
final class ManualLinksTest {
    private static final Path DOCS = ROOT.resolve("docs");
    private static final String LINK = "]\\((?!https?:)([^)\\s]+)";

    /// A page in the checkout or in the installed manual, but not in another project's tree.
    private static final String PAGE_PATH =
            "(?:(?<![\\w-]/)docs|/usr/share/doc/warren)/([\\w/-]+\\.md(?:#[\\w-]+)?)";

    /// A page that is kept next to the code that it describes.
    private static final String MODULE_PAGE_PATH =
            "\\b(testing/(?:bench|systemtest)/[\\w-]+\\.md(?:#[\\w-]+)?)";

    private record Link(Path source, Path base, String target) {}

    @Test
    void markdownLinksResolve() throws IOException {
        assertLinksResolveIn(ROOT);
    }

    @Test
    void linksResolveInTheInstalledManual(@TempDir Path installed) throws IOException {
        Command.run(ROOT.resolve("packaging/stage-docs").toString(), installed.toString()).orFail();
        assertLinksResolveIn(installed);
    }

    @Test
    void theReadmesFiguresAreThoseOfThePerformancePage() throws IOException {
        String page = Manual.read(DOCS.resolve("reference/performance.md"));
        List<String> figures =
                Manual.find("([0-9.]+(?:×| MiB))", Manual.section("README.md", "Performance"));
        assertFalse(figures.isEmpty());
        assertEquals(List.of(), figures.stream().filter(it -> !page.contains(it)).toList());
    }

    private static void assertLinksResolveIn(Path directory) throws IOException {
        List<Link> links = new ArrayList<>();
        for (Path file : Manual.files(directory)) {
            if (file.toString().endsWith(".md")) {
                for (String target : Manual.find(LINK, prose(file))) {
                    links.add(
                            new Link(
                                    file,
                                    target.startsWith("#") ? file : file.getParent(),
                                    target));
                }
            }
        }
        assertResolve(links);
    }

    @Test
    void pagesNamedInSourcesAndMessagesExist() throws IOException {
        List<Link> links = new ArrayList<>();
        List<Path> files = new ArrayList<>(Manual.files(ROOT));
        files.addAll(Manual.files(ROOT.resolve(".github")));
        for (Path file : files) {
            String text = Manual.read(file);
            for (String target : Manual.find(PAGE_PATH, text)) {
                links.add(new Link(file, DOCS, target));
            }
            for (String target : Manual.find(MODULE_PAGE_PATH, text)) {
                links.add(new Link(file, ROOT, target));
            }
        }
        assertResolve(links);
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path index = DOCS.resolve("README.md");
        List<String> listed = Manual.find(LINK, prose(index));
        for (Path page : Manual.files(DOCS)) {
            boolean exempt = page.equals(index) || page.startsWith(DOCS.resolve("adr"));
            if (page.toString().endsWith(".md") && !exempt) {
                assertTrue(listed.contains(DOCS.relativize(page).toString()), page::toString);
            }
        }
    }

    @Test
    void theReadmeLinksToTheIndex() throws IOException {
        String section = Manual.section("README.md", "Documentation");
        assertTrue(Manual.find(LINK, section).contains("docs/README.md"), section);
    }

    @Test
    void theReadmeHasTheInstallGuidesCommands() throws IOException {
        String install =
                Manual.shellBlocks(Manual.section("docs/guides/install.md", "Install")).getLast();
        assertTrue(
                Manual.shellBlocks(Manual.read(ROOT.resolve("README.md"))).contains(install),
                install);
    }

    /// `TutorialTest` compares the tutorial with the real output.
    @Test
    void theReadmeQuotesItsDiagnosisFromTheTutorial() throws IOException {
        String section = Manual.section("README.md", "When a connection fails");
        String example = Manual.find("(?s)```console\n[$] (.*?)```", section).getFirst();
        String asTutorialStep = example.replaceFirst("\n", "\n```\n\n```text\n");
        assertTrue(Manual.read(DOCS.resolve("tutorial.md")).contains(asTutorialStep), example);
    }

    private static void assertResolve(List<Link> links) throws IOException {
        assertFalse(links.isEmpty(), "no links found");
        List<String> broken = new ArrayList<>();
        for (Link link : links) {
            String[] parts = link.target().split("#", 2);
            Path file = link.base().resolve(parts[0]);
            if (!Files.exists(file) || (parts.length == 2 && !anchors(file).contains(parts[1]))) {
                broken.add(ROOT.relativize(link.source()) + ": " + link.target());
            }
        }
        assertEquals(List.of(), broken);
    }

    private static List<String> anchors(Path page) throws IOException {
        return Manual.find("(?m)^#+ (.*)", prose(page)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("(?U)[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return Manual.read(page).replaceAll("(?s)```.*?```", "");
    }
}
