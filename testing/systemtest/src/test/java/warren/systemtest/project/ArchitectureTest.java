// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameEndingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_THROW_GENERIC_EXCEPTIONS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks the arrows of `docs/internals/architecture.md`, and the house rules that class files can
/// show.
final class ArchitectureTest {
    private static final JavaClasses WARREN =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    .withImportOption(location -> !location.contains("module-info"))
                    .importPackages("warren");

    /// The allowed dependencies between the packages of a module. `docs/internals/architecture.md`
    /// describes the packages.
    private static final String PACKAGES =
            """
            tunnel may use userspace uapi cipher relay files confine
            tunnel.userspace may use packet uapi files
            tunnel.confine may use files
            tunnel.relay may use uapi files
            tunnel.files may use
            tunnel.packet may use
            tunnel.uapi may use files
            tunnel.cipher may use
            cluster.node may use
            cluster.secret may use node
            cluster.policy may use node secret
            cluster.join may use node secret policy
            cluster.probe may use node
            cluster.store may use node secret
            cluster.address may use node store
            cluster.network may use node store
            cluster.gossip may use node secret policy join network""";

    /// Modules whose packages are all listed above.
    private static final Set<String> LISTED = Set.of("tunnel", "cluster");

    /// Each layer of the agent may use only itself and the layers before it.
    private static final List<String> AGENT_LAYERS =
            List.of(
                    "base",
                    "machine",
                    "membership",
                    "naming",
                    "reconcile",
                    "engine",
                    "diagnostics",
                    "node");

    private static final List<String> PURE =
            List.of("warren.net..", "warren.wireguard..", "warren.cluster..", "warren.paths..");

    @Test
    void scansTheWholeProduct() {
        for (String module :
                List.of(
                        "net",
                        "wireguard",
                        "linux",
                        "tunnel",
                        "cluster",
                        "paths",
                        "control",
                        "websocket",
                        "agent",
                        "cli")) {
            assertTrue(
                    WARREN.that(resideInAPackage("warren." + module + "..")).size() > 3,
                    () -> "hardly any class of module " + module + " on the class path");
        }
    }

    @Test
    void modulesDependDownwardsOnly() {
        layeredArchitecture()
                .consideringOnlyDependenciesInAnyPackage("warren..")
                .layer("net")
                .definedBy("warren.net..")
                .layer("wireguard")
                .definedBy("warren.wireguard..")
                .layer("linux")
                .definedBy("warren.linux..")
                .layer("tunnel")
                .definedBy("warren.tunnel..")
                .layer("cluster")
                .definedBy("warren.cluster..")
                .layer("paths")
                .definedBy("warren.paths..")
                .layer("control")
                .definedBy("warren.control..")
                .layer("websocket")
                .definedBy("warren.websocket..")
                .layer("agent")
                .definedBy("warren.agent..")
                .layer("cli")
                .definedBy("warren.cli..")
                .layer("lab")
                .definedBy("warren.lab..")
                .whereLayer("net")
                .mayNotAccessAnyLayer()
                .whereLayer("wireguard")
                .mayOnlyAccessLayers("net")
                .whereLayer("linux")
                .mayOnlyAccessLayers("net")
                .whereLayer("control")
                .mayNotAccessAnyLayer()
                .whereLayer("tunnel")
                .mayOnlyAccessLayers("net", "wireguard", "linux")
                .whereLayer("cluster")
                .mayOnlyAccessLayers("net", "wireguard")
                .whereLayer("paths")
                .mayOnlyAccessLayers("net", "wireguard", "cluster")
                .whereLayer("websocket")
                .mayOnlyAccessLayers("net", "linux", "tunnel")
                .whereLayer("agent")
                .mayOnlyAccessLayers(
                        "net",
                        "wireguard",
                        "linux",
                        "tunnel",
                        "cluster",
                        "paths",
                        "control",
                        "websocket")
                .whereLayer("cli")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("lab")
                .mayOnlyAccessLayers("control", "linux")
                .whereLayer("lab")
                .mayNotBeAccessedByAnyLayer()
                .because("docs/internals/architecture.md draws these arrows")
                .check(WARREN);
    }

    @Test
    void everyPackageIsListed() {
        Set<String> packages =
                WARREN.stream()
                        .map(type -> type.getPackageName().replaceFirst("^warren[.]", ""))
                        .filter(name -> LISTED.contains(name.replaceAll("[.].*", "")))
                        .collect(Collectors.toSet());
        PACKAGES.lines().forEach(line -> packages.remove(line.replaceAll(" may use.*", "")));

        assertEquals(Set.of(), packages);
    }

    @Test
    void packagesHaveOnlyTheListedDependencies() {
        for (String line : PACKAGES.lines().toList()) {
            String[] halves = line.split(" may use", -1);
            Set<String> allowed = Set.of(halves[1].strip().split(" "));
            String module = halves[0].replaceAll("[.].*", "");
            noClasses()
                    .that()
                    .resideInAPackage("warren." + halves[0])
                    .should()
                    .dependOnClassesThat(
                            new DescribedPredicate<>("are in another package of the module") {
                                @Override
                                public boolean test(JavaClass used) {
                                    String name = used.getPackageName();
                                    return name.startsWith("warren." + module)
                                            && !name.equals("warren." + halves[0])
                                            && !allowed.contains(
                                                    name.replace("warren." + module + ".", ""));
                                }
                            })
                    .because(line)
                    .check(WARREN);
        }
    }

    @Test
    void theAgentsLayersDependDownwardsOnly() {
        assertOrder("warren.agent", AGENT_LAYERS);
    }

    @Test
    void theStagesOfWhyDependOnlyOnEarlierStages() {
        assertOrder("warren.agent.diagnostics.why", List.of("resolve", "observe", "decide"));
    }

    /// Every subpackage of `parent` must be in one of the layers. The classes in `parent` itself
    /// put the layers together.
    private static void assertOrder(String parent, List<String> layers) {
        List<String> allowed = new ArrayList<>();
        for (String layer : layers) {
            allowed.add(parent + "." + layer + "..");
            noClasses()
                    .that()
                    .resideInAPackage(allowed.getLast())
                    .should()
                    .dependOnClassesThat(
                            resideInAPackage(parent + "..")
                                    .and(not(resideInAnyPackage(allowed.toArray(String[]::new)))))
                    .check(WARREN);
        }
        classes()
                .that()
                .resideInAPackage(parent + ".*..")
                .should()
                .resideInAnyPackage(allowed.toArray(String[]::new))
                .check(WARREN);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("warren.(**)").should().beFreeOfCycles().check(WARREN);
    }

    @Test
    void onlyLibcLinksNativeCode() {
        noClasses()
                .that(not(resideInAPackage("warren.linux..")))
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.foreign.Linker")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.foreign.SymbolLookup")
                .because("native access has one place, the module linux")
                .check(WARREN);
    }

    @Test
    void protocolCoresReadNoClockAndDoNoInputOrOutput() {
        for (String pure : PURE) {
            for (ArchRule rule : purity(pure)) {
                rule.check(WARREN);
            }
        }
    }

    private static List<ArchRule> purity(String pure) {
        return List.of(
                noClasses()
                        .that()
                        .resideInAPackage(pure)
                        .should()
                        .callMethod(System.class, "nanoTime")
                        .orShould()
                        .callMethod(System.class, "currentTimeMillis")
                        .orShould()
                        .callMethod(java.time.Instant.class, "now")
                        .because("`now` is a parameter of the pure cores"),
                noClasses()
                        .that()
                        .resideInAPackage(pure)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage("java.nio.channels..", "java.nio.file..")
                        .orShould()
                        .dependOnClassesThat()
                        .areAssignableTo(Thread.class)
                        .orShould()
                        .dependOnClassesThat()
                        .areAssignableTo(System.Logger.class)
                        .because("the pure cores neither block nor log"));
    }

    @Test
    void onlyEntryPointsPrint() {
        NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS
                .because("output belongs to the command line and to the two daemons' entry points")
                .check(
                        WARREN.that(
                                not(resideInAPackage("warren.cli.."))
                                        .and(not(resideInAPackage("warren.lab.runner")))
                                        .and(not(simpleNameEndingWith("Process")))
                                        .and(not(simpleNameEndingWith("Main")))
                                        .and(not(simpleNameEndingWith("Training")))));
    }

    @Test
    void nobodyThrowsGenericExceptions() {
        NO_CLASSES_SHOULD_THROW_GENERIC_EXCEPTIONS.check(WARREN);
    }

    @Test
    void nothingIsNamedManager() {
        fields().should()
                .haveNameNotMatching(".*(Manager|Util|Helper)")
                .because("a name says what the thing is")
                .check(WARREN);
        noClasses()
                .should()
                .haveNameMatching(".*(Manager|Utils?|Helper|Impl)")
                .because("a name says what the thing is")
                .check(WARREN);
    }
}
