package io.dkron.tests.libraries;

import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds and starts releases of the example applications, each with a class of the test's jobs added. */
enum Framework {
    SPRING_BOOT_4("spring-boot", "dkronHealth=UP"),
    SPRING_BOOT_3("spring-boot", "dkronHealth=UP"),
    OPEN_LIBERTY("open-liberty", "transaction=true request=[outer, inner, last] thread=Default Executor"),
    QUARKUS("quarkus", "transaction=true request=[outer, inner, last] thread=executor-thread");

    private static final String ACTUATOR = """
            <dependencies>
                <dependency>
                    <groupId>org.springframework.boot</groupId>
                    <artifactId>spring-boot-starter-actuator</artifactId>
                </dependency>""";

    private static final String MICROMETER = """
            <dependency>
                <groupId>io.micrometer</groupId>
                <artifactId>micrometer-observation</artifactId>
                <version>%s</version>
            </dependency>""";

    /** Only a call through Dkron has a run in the MDC; one by Spring's scheduler writes null. */
    private static final String ADOPTED = """
            @org.springframework.scheduling.annotation.Scheduled(cron = "* * * * * *")
            void adopted() throws Exception {
                write("release-adopted", org.slf4j.MDC.get("dkron.run"));
            }""";

    /** By reflection, since the indicator's type differs between the versions. */
    private static final String SPRING_PROBE = """
            @org.springframework.beans.factory.annotation.Autowired
            org.springframework.context.ApplicationContext context;

            @DkronJob
            void probe(JobRun run) throws Exception {
                Object indicator = context.getBean("dkronHealthIndicator");
                Object health = indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator);
                run.output().print("dkronHealth=" + health);
            }""";

    private static final String CDI_HEADER = """
            import jakarta.annotation.Priority;
            import jakarta.enterprise.context.*;
            import jakarta.enterprise.event.*;
            import jakarta.enterprise.inject.Produces;
            import jakarta.inject.*;
            @ApplicationScoped""";

    /** A call of such a bean throws outside its context. */
    private static final String CDI_PROBE = """
            @jakarta.enterprise.context.RequestScoped
            static class Request {
                private final java.util.List<String> interceptors = new java.util.ArrayList<>();

                java.util.List<String> interceptors() {
                    return interceptors;
                }
            }

            abstract static class Noting implements JobInterceptor {
                @Inject Request request;

                public void intercept(JobRun run, JobHandler next) throws Exception {
                    request.interceptors().add(getClass().getSimpleName().toLowerCase(java.util.Locale.ROOT));
                    next.run(run);
                }
            }

            @Dependent static class Last extends Noting {}
            @Dependent @Priority(20) static class Inner extends Noting {}
            @ApplicationScoped @Priority(10) static class Outer extends Noting {}

            @jakarta.transaction.TransactionScoped
            static class Transaction implements java.io.Serializable {
                boolean isActive() {
                    return true;
                }
            }

            @jakarta.inject.Inject Request request;
            @jakarta.inject.Inject Transaction transaction;

            @DkronJob
            @jakarta.transaction.Transactional
            void probe(JobRun run) {
                run.output().print("transaction=" + transaction.isActive()
                        + " request=" + request.interceptors() + " thread=" + Thread.currentThread().getName());
            }""";

    private final String example;
    private final String probeOutput;

    Framework(String example, String probeOutput) {
        this.example = example;
        this.probeOutput = probeOutput;
    }

    String app() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** How the output of the job {@code probe} begins if the framework's services apply. */
    String probeOutput() {
        return probeOutput;
    }

    boolean isSpring() {
        return example.equals("spring-boot");
    }

    /** Builds a folder for each release, all in one run of Maven. The values are members of a bean. */
    void build(Path folder, LibraryInstallation libraries, Map<String, String> releases) throws Exception {
        StringBuilder modules = new StringBuilder();
        for (Map.Entry<String, String> release : releases.entrySet()) {
            write(folder.resolve(release.getKey()), libraries, release.getValue());
            modules.append("<module>").append(release.getKey()).append("</module>");
        }
        Files.writeString(folder.resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>releases</artifactId>
                <version>1</version><packaging>pom</packaging><modules>%s</modules></project>""".formatted(modules));
        build(folder, folder);
    }

    /** Builds the folder {@code application} with the example's pom, but only these classes and properties. */
    void buildAlone(Path folder, LibraryInstallation libraries, List<String> classes, String properties)
            throws Exception {
        Path project = Files.createDirectories(folder.resolve("application"));
        Path source = Distribution.root().resolve("examples").resolve(example);
        Command.run("cp", "-R", source.resolve("src").toString(), project.toString());
        Files.writeString(project.resolve("pom.xml"), libraries.use(Files.readString(source.resolve("pom.xml"))));
        Path java = project.resolve("src/main/java/com/example/billing");
        Command.run("find", java.toString(), "-type", "f", "!", "-name", "BillingApplication.java", "-delete");
        for (int i = 0; i < classes.size(); i++) {
            Files.writeString(java.resolve("Example" + i + ".java"), "package com.example.billing;\n" + classes.get(i));
        }
        String file = isSpring() ? "application.properties" : "META-INF/microprofile-config.properties";
        Files.writeString(project.resolve("src/main/resources").resolve(file), properties);
        build(folder, project);
    }

    private void build(Path folder, Path project) throws Exception {
        LibraryInstallation.maven(project, "-Dmaven.test.skip", "package");
        if (this == OPEN_LIBERTY) {
            Command.run("unzip", "-q", LibraryInstallation.libertyArchive().toString(), "-d", folder.toString());
        }
    }

    private void write(Path project, LibraryInstallation libraries, String members) throws IOException {
        Path source = Distribution.root().resolve("examples").resolve(example);
        Files.createDirectories(project);
        Command.run("cp", "-R", source.resolve("src").toString(), project.toString());
        String pom = libraries
                .use(Files.readString(source.resolve("pom.xml")))
                .replace("<artifactId>billing-", "<artifactId>" + project.getFileName() + "-");
        if (isSpring()) {
            String boot = this == SPRING_BOOT_3 ? "version.spring-boot3" : "version.spring-boot4";
            pom = pom.replaceFirst("<version>[^<]+", "<version>" + LibraryInstallation.ofRootPom(boot))
                    .replace("<dependencies>", ACTUATOR);
        } else if (members.contains("io.micrometer")) {
            String dependency = MICROMETER.formatted(LibraryInstallation.ofRootPom("version.micrometer"));
            pom = pom.replaceFirst("</dependencies>\\s*<build>", dependency + "$0");
        }
        Files.writeString(project.resolve("pom.xml"), pom);
        if (members.contains("@DkronTask")) {
            TaskReleases.addDatabase(this, project);
        }
        String header = isSpring() ? "@org.springframework.stereotype.Component" : CDI_HEADER;
        Files.writeString(project.resolve("src/main/java/com/example/billing/Release.java"), """
                package com.example.billing;
                import io.dkron.worker.*;
                import java.nio.file.*;
                import io.dkron.client.*;
                %s
                class Release {
                static void write(String file, Object line) throws java.io.IOException {
                    Files.writeString(Path.of(System.getenv("SHARED"), file), line + "\\n",
                            StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }
                %s
                %s
                }""".formatted(
                        header, members, isSpring() ? SPRING_PROBE + ADOPTED : CDI_PROBE));
    }

    Application start(Path project, Map<String, String> settings) throws IOException {
        Map<String, String> environment = new HashMap<>(settings);
        List<String> arguments = List.of("-jar", "target/billing.jar");
        if (this == QUARKUS) {
            arguments = List.of("-jar", "target/quarkus-app/quarkus-run.jar");
        } else if (this == OPEN_LIBERTY) {
            Path user = Files.createTempDirectory(project, "usr");
            Path apps = Files.createDirectories(user.resolve("servers/defaultServer/apps"));
            Files.copy(project.resolve("target/billing.war"), apps.resolve("billing.war"));
            Files.copy(project.resolve("src/main/liberty/config/server.xml"), apps.resolveSibling("server.xml"));
            environment.put("WLP_USER_DIR", user.toString());
            arguments = List.of(
                    "@../wlp/lib/platform/java/java9.options",
                    "-jar",
                    "../wlp/bin/tools/ws-server.jar",
                    "defaultServer");
        }
        return new Application(project, arguments, environment);
    }
}
