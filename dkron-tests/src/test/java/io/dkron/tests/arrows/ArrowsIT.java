package io.dkron.tests.arrows;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.dkron.agent.platform.Platform;
import io.dkron.agent.process.Programs;
import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.RunInput;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Shared;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Which module may know which. Reads the compiled classes of every module, those in WARs and the RAR too. */
@Order(Shared.LAST)
class ArrowsIT {
    private static final List<String> MODULES = List.of(
            "dkron-schedule",
            "dkron-core",
            "dkron-agent",
            "dkron-raft",
            "dkron-server",
            "dkron-ejb",
            "dkron-jaxrs",
            "dkron-web",
            "dkron-cli",
            "dkron-brokers",
            "dkron-kubernetes",
            "dkron-connectors/embedded",
            "dkron-connectors/etcd",
            "dkron-connectors/consul",
            "dkron-connectors/redis",
            "dkron-connectors/zookeeper",
            "dkron-connectors/postgres",
            "dkron-connectors/dynamodb",
            "dkron-connectors/backends",
            "dkron-connectors/adapter");
    private static final String ENGINE = "io.dkron.core.engine";

    /** The packages of the engine, each of which may use those before it. */
    private static final List<String> ENGINE_PACKAGES = Stream.concat(
                    Stream.of(ENGINE),
                    Stream.of(
                                    "commit",
                                    "state",
                                    "placement",
                                    "notice",
                                    "dispatch",
                                    "run",
                                    "admission",
                                    "chain",
                                    "backfill",
                                    "task",
                                    "firing",
                                    "job",
                                    "worker",
                                    "stall",
                                    "request",
                                    "leader")
                            .map(name -> ENGINE + "." + name))
            .toList();

    private static JavaClasses all;

    @BeforeAll
    static void read() {
        Path[] folders = MODULES.stream()
                .map(m -> Distribution.root().resolve(m).resolve("target/classes"))
                .filter(Files::isDirectory)
                .toArray(Path[]::new);
        all = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPaths(folders);
    }

    @Test
    void everyModuleIsSeen() {
        for (String module : List.of("core", "agent", "raft", "server", "ejb", "jaxrs", "web", "cli", "connectors")) {
            classes()
                    .that()
                    .resideInAPackage("io.dkron." + module + "..")
                    .should()
                    .resideInAPackage("io.dkron..")
                    .check(all); // fails where nothing matches
        }
    }

    /** With {@code -Ddkron.write=true} the page is corrected. */
    @Test
    void thePageOnTheArchitectureShowsWhichModuleUsesWhich() throws IOException {
        Path file = Distribution.root().resolve("docs/development/architecture.md");
        String page = Files.readString(file);
        String picture = ModulePicture.of(
                all,
                List.of(
                        "core",
                        "agent",
                        "brokers",
                        "kubernetes",
                        "connectors",
                        "cli",
                        "raft",
                        "server",
                        "ejb",
                        "jaxrs",
                        "web"));
        if (Boolean.getBoolean("dkron.write")) {
            Files.writeString(file, page.replace(ModulePicture.in(page), picture));
        }
        assertThat(ModulePicture.in(Files.readString(file))).isEqualTo(picture);
    }

    @Test
    void coreDependsOnNothingOfOursAndOnNoContainer() {
        classes()
                .that()
                .resideInAPackage("io.dkron.core..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.dkron.core..",
                        "java..",
                        "javax.crypto..",
                        "javax.net.ssl..",
                        "com.fasterxml.jackson.core..",
                        "com.google.re2j..",
                        "org.bouncycastle..",
                        "org.snakeyaml.engine..")
                .check(all);
    }

    @Test
    void decisionsReachNoClockThreadSocketFileOrRandomSource() {
        noClasses()
                .that()
                .resideInAnyPackage("io.dkron.core..", "io.dkron.raft.consensus..")
                .should()
                .callMethod(java.time.Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net.http..", "java.nio.channels..")
                .orShould()
                .callMethodWhere(DescribedPredicate.describe(
                        "opens a socket", call -> call.getName().matches("create(Server)?Socket")))
                .check(all);
    }

    @Test
    void raftsDecisionsKnowNothingButThemselves() {
        classes()
                .that()
                .resideInAPackage("io.dkron.raft.consensus..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.dkron.raft.consensus..", "java..")
                .check(all);
    }

    @Test
    void nodesStartOneProgramAtATime() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(Programs.class.getName())
                .should()
                .callMethod(ProcessBuilder.class, "start")
                .orShould()
                .callMethod(Runtime.class, "exec", String[].class)
                .because("two that are being started hold the ports of a killed node for ever")
                .check(all);
    }

    @Test
    void onlyThePlatformLayerAsksForTheOperatingSystem() throws IOException {
        noClasses()
                .that()
                .doNotHaveSimpleName("SelfMember")
                .should()
                .callMethod(Platform.class, "name")
                .check(all);
        for (String module : MODULES) {
            try (Stream<Path> files =
                    Files.walk(Distribution.root().resolve(module).resolve("src/main/java"))) {
                assertThat(files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("Platform.java")))
                        .allSatisfy(file -> assertThat(Files.readString(file).contains("\"os.name\""))
                                .as("%s", file)
                                .isFalse());
            }
        }
    }

    @Test
    void agentsNeedNoContainer() {
        noClasses()
                .that()
                .resideInAnyPackage("io.dkron.agent..", "io.dkron.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "jakarta..",
                        "org.eclipse.microprofile..",
                        "io.dkron.raft..",
                        "io.dkron.server..",
                        "io.dkron.ejb..")
                .check(all);
        noClasses()
                .that()
                .resideInAPackage("io.dkron.agent..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.dkron.connectors..")
                .check(all);
    }

    /** Commands on a whole store load its backend by name, as the adapter does, and know none. */
    @Test
    void commandsMeetConnectorsThroughTheirLoaderOnly() {
        noClasses()
                .that()
                .resideInAPackage("io.dkron.cli..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAPackage("io.dkron.connectors..")
                        .and(DescribedPredicate.not(
                                JavaClass.Predicates.resideInAPackage("io.dkron.connectors.backends.."))))
                .check(all);
    }

    @Test
    void connectorsKnowTheCoreOnly() {
        noClasses()
                .that()
                .resideInAPackage("io.dkron.connectors..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.dkron.agent..",
                        "io.dkron.raft..",
                        "io.dkron.server..",
                        "io.dkron.ejb..",
                        "io.dkron.jaxrs..",
                        "io.dkron.web..",
                        "io.dkron.cli..")
                .check(all);
    }

    @Test
    void serversMeetConnectorsThroughTheConnectionFactoryOnly() {
        noClasses()
                .that()
                .resideInAnyPackage("io.dkron.raft..", "io.dkron.server..", "io.dkron.ejb..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.dkron.connectors..", "io.dkron.jaxrs..", "io.dkron.web..", "io.dkron.cli..", "org.h2..")
                .check(all);
    }

    /** Mail is a library in the application, not the container's. */
    @Test
    void serversNeedNoContainer() {
        noClasses()
                .that()
                .resideInAnyPackage("io.dkron.raft..", "io.dkron.server..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                                "jakarta..", "org.eclipse.microprofile..", "io.dkron.ejb..")
                        .and(DescribedPredicate.not(JavaClass.Predicates.resideInAPackage("jakarta.mail.."))))
                .check(all);
        noClasses()
                .that()
                .resideInAnyPackage("io.dkron.raft..", "io.dkron.server..")
                .and()
                .resideOutsideOfPackage("io.dkron.server.notify..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("jakarta..")
                .check(all);
    }

    @Test
    void raftKnowsNoServerAndServersOnlyItsFront() {
        noClasses()
                .that()
                .resideInAPackage("io.dkron.raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.dkron.server..")
                .check(all);
        noClasses()
                .that()
                .resideInAPackage("io.dkron.server..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.dkron.raft.log..", "io.dkron.raft.jgroups..", "io.dkron.raft.consensus..")
                .check(all);
    }

    @Test
    void theWarsDoNotKnowEachOther() {
        noClasses()
                .that()
                .resideInAPackage("io.dkron.jaxrs..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.dkron.web..", "io.dkron.ejb..", "io.dkron.connectors..", "io.dkron.cli..")
                .check(all);
        noClasses()
                .that()
                .resideInAPackage("io.dkron.web..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.dkron.jaxrs..", "io.dkron.ejb..", "io.dkron.connectors..", "io.dkron.cli..")
                .check(all);
    }

    @Test
    void packagesHaveNoCycles() {
        for (String module : List.of("core", "raft", "server", "server.service", "jaxrs.api")) {
            slices().matching("io.dkron." + module + ".(*)..")
                    .should()
                    .beFreeOfCycles()
                    .check(all);
        }
    }

    @Test
    void packagesOfTheEngineUseOnlyThoseBeforeThem() {
        classes()
                .that()
                .resideInAPackage(ENGINE + "..")
                .should()
                .resideInAnyPackage(ENGINE_PACKAGES.toArray(String[]::new))
                .because("the order below must know each package")
                .check(all);
        for (int i = 0; i + 1 < ENGINE_PACKAGES.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(ENGINE_PACKAGES.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(ENGINE_PACKAGES.stream().skip(i + 1L).toArray(String[]::new))
                    .check(all);
        }
    }

    /** Other code asks {@link RunClass} what a run counts for. */
    @Test
    void onlyTheTablesAndItsOwnFeatureCheckTheClassOfARun() {
        String tables = "RunClass|RunInput|ExecutionSummary|QueuedRun";
        String features = "Backfill\\w*|Task\\w*|ChainRun|ChainRunner|ChainRunExplainer|PipelineGraph";
        // These store, copy or show the id of a backfill or the key of a task.
        String values =
                "RunInputJson|ExecutionJson|ExecutionRepository|RemainingWork|SupersededRun|SizeLimits|RunVariables"
                        + "|RunGrant|WorkOwner|DroppedWorkCounter|RunAdmission|LostRunText|WaitExplainer|InstantExplainer"
                        + "|LostRunExplainer|OutcomeRecord|QueueResource|AllExecutionsResource";
        // Older agents and workers cannot run tasks.
        String upgrades = "Placement|OpenRun";
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(" + String.join("|", tables, features, values, upgrades) + ")(\\$.*)?")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "tells the class of a run",
                        access -> access.getTargetOwner().isEquivalentTo(RunInput.class)
                                ? access.getName().matches("backfill|task|rerun")
                                : access.getTargetOwner().isEquivalentTo(RunClass.class)
                                        && access.getName().matches("[A-Z]+|ordinal")))
                .check(all);
    }

    /** Other code asks a run for its unit, which no edit changes. */
    @Test
    void onlyTheNamerAndTheReaderOfVerdictsUseTodaysInstants() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.dkron.core.chain", "io.dkron.core.verdict")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("InstantAxis")
                .check(all);
    }

    /** Classes of the other packages are public for the engine alone. */
    @Test
    void theEngineIsUsedThroughItsEventsAndItsLeaderOnly() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ENGINE + "..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAPackage(ENGINE + "..")
                        .and(DescribedPredicate.not(
                                JavaClass.Predicates.resideInAnyPackage(ENGINE, ENGINE + ".leader"))))
                .check(all);
    }
}
