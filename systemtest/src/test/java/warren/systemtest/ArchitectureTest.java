// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameEndingWith;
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
            cluster.join may use node secret
            cluster.probe may use node
            cluster.store may use node secret
            cluster.address may use node store
            cluster.network may use node store
            cluster.gossip may use node secret join network
            agent.problem may use
            agent.api may use problem
            agent.setting may use
            agent.kernel may use problem
            agent.process may use problem
            agent.store may use problem
            agent.config may use setting
            agent.fastpath may use kernel
            agent.metrics may use api problem kernel
            agent.firewall may use problem kernel process
            agent.container may use problem kernel store
            agent.tunnel may use problem kernel process store config
            agent.device may use problem kernel store container
            agent.dns may use problem kernel firewall container
            agent.migration may use store container
            agent.translation may use kernel firewall container
            agent.host may use translation kernel process fastpath firewall container tunnel dns
            agent.member may use problem store host
            agent.join may use problem store host member
            agent.port may use problem setting kernel config dns host
            agent.config.check may use problem setting config port
            agent.map may use problem kernel container device member
            agent.replica may use container map
            agent.feature may use api kernel store config metrics firewall host member join map
            agent.peer may use problem kernel process firewall tunnel host map
            agent.fastpath.steering may use api problem kernel config fastpath firewall container host map feature
            agent.invitation may use api problem store config metrics host member join map feature
            agent.stable may use problem store firewall container translation host map
            agent.names may use stable replica api problem kernel config metrics container device dns host member map feature
            agent.diagnostics.remote may use problem host member map peer
            agent.key may use api problem store metrics tunnel host member join feature peer
            agent.websocket may use api problem kernel process store config host member join feature peer
            agent.access may use problem store metrics firewall container host map feature names
            agent.device.gateway may use api problem kernel store config metrics firewall container tunnel device host member join port map feature peer names
            agent.diagnostics.status may use problem kernel firewall container tunnel host member join map feature peer diagnostics.remote websocket
            agent.reconcile may use problem setting kernel store config firewall container tunnel device host member map feature peer fastpath fastpath.steering names key access device.gateway
            agent.diagnostics.metrics may use kernel metrics firewall container tunnel device host member map feature peer names diagnostics.status
            agent.diagnostics.why may use firewall problem config dns kernel container tunnel device host member map peer names diagnostics.remote access device.gateway diagnostics.status
            agent.attach may use api problem kernel container host member map feature access reconcile
            agent.diagnostics.doctor may use problem config kernel firewall device host member join map feature names diagnostics.remote websocket device.gateway diagnostics.status diagnostics.why
            agent.cni may use api problem kernel store container tunnel member feature names reconcile attach
            agent.share may use container replica
            agent.discovery may use replica api problem setting store config container host member map feature names share
            agent.docker may use dns replica share setting api problem kernel store firewall container host member map feature reconcile attach config
            agent.diagnostics may use docker dns problem host member map feature peer fastpath.steering names diagnostics.remote websocket access device.gateway diagnostics.status diagnostics.metrics diagnostics.why diagnostics.doctor api config kernel container""";

    /// Modules whose packages are all listed above.
    private static final Set<String> LISTED = Set.of("tunnel", "cluster", "agent");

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
        packages.removeAll(Set.of("agent", "agent.node")); // they put the others together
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
