package io.dkron.tests.libraries;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An application that schedules tasks in transactions while it starts, for {@link Framework#build}. */
final class TaskReleases {
    private static final String SHARED = """
            public record Item(java.math.BigDecimal price) {}

            @DkronTask
            void deliver(java.util.List<Item> items, JobRun run) throws Exception {
                write("delivered", run.taskKey().orElseThrow() + " " + items.get(0).price());
                run.output().print(run.payloadJson());
            }

            static void placeOrders(Orders orders) throws java.io.IOException {
                String key = System.getenv("ORDER");
                if (key.isEmpty()) {
                    return;
                }
                try {
                    orders.place(key + "-rolled-back", true);
                } catch (ArithmeticException expected) {
                    orders.place(key, false);
                    write("placed", key);
                }
            }

            %s
            static class Orders {
                %s DkronTasks tasks;

                public record Placed(String key) {}

                %s

                %s
                public void place(String key, boolean fail) {
                    Item item = new Item(new java.math.BigDecimal("19.90"));
                    tasks.schedule("deliver", key, java.util.List.of(item));
                    announce(new Placed(key));
                    if (fail) {
                        throw new ArithmeticException();
                    }
                }
            }
            """;

    private static final String SPRING = SHARED.formatted(
                    "@org.springframework.stereotype.Component",
                    "@org.springframework.beans.factory.annotation.Autowired",
                    """
                    @org.springframework.beans.factory.annotation.Autowired
                    org.springframework.context.ApplicationEventPublisher events;

                    void announce(Placed placed) {
                        events.publishEvent(placed);
                    }

                    @org.springframework.transaction.event.TransactionalEventListener
                    public void committed(Placed placed) {
                        tasks.cancel("deliver", placed.key() + "-cart");
                    }""",
                    "@org.springframework.transaction.annotation.Transactional")
            + """
            @org.springframework.context.annotation.Bean
            static org.springframework.boot.ApplicationRunner start(Orders orders) {
                return arguments -> placeOrders(orders);
            }""";

    private static final String CDI =
            SHARED.formatted("@ApplicationScoped", "@Inject", """
                    @Inject jakarta.enterprise.event.Event<Placed> events;

                    void announce(Placed placed) {
                        events.fire(placed);
                    }

                    public void committed(@Observes(during = TransactionPhase.AFTER_SUCCESS) Placed placed) {
                        tasks.cancel("deliver", placed.key() + "-cart");
                    }""", "@jakarta.transaction.Transactional") + """
            void start(@Observes Startup event, Orders orders) throws java.io.IOException {
                placeOrders(orders);
            }""";

    private static final String LIBERTY_DATABASE = """
                <featureManager><feature>jdbc-4.3</feature><feature>jsonb-3.0</feature></featureManager>
                <dataSource id="DefaultDataSource">
                    <jdbcDriver><library><file name="%s"/></library></jdbcDriver>
                    <properties.postgresql URL="${env.DATABASE_URL}"/>
                </dataSource>
            </server>""";

    private TaskReleases() {}

    /** The variable {@code ORDER} is the key of the task that it commits; empty for none. */
    static String members(Framework framework) {
        return framework.isSpring() ? SPRING : CDI;
    }

    /** Gives a project a JSON library and a data source for the variable {@code DATABASE_URL}. */
    static void addDatabase(Framework framework, Path project) throws IOException {
        Path properties = project.resolve("src/main/resources/application.properties");
        if (framework.isSpring()) {
            addDependencies(project, "org.springframework.boot:spring-boot-starter-jdbc", "org.postgresql:postgresql");
            Files.writeString(properties, "\nspring.datasource.url=${DATABASE_URL}", StandardOpenOption.APPEND);
        } else if (framework == Framework.QUARKUS) {
            addDependencies(project, "io.quarkus:quarkus-jdbc-postgresql", "io.quarkus:quarkus-jackson");
            Files.writeString(
                    properties,
                    "\nquarkus.datasource.jdbc.url=${DATABASE_URL}\nquarkus.jackson.property-naming-strategy=UPPER_CAMEL_CASE",
                    StandardOpenOption.APPEND);
        } else {
            String driver = org.postgresql.Driver.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .getPath();
            Path server = project.resolve("src/main/liberty/config/server.xml");
            Files.writeString(
                    server, Files.readString(server).replace("</server>", LIBERTY_DATABASE.formatted(driver)));
        }
    }

    private static void addDependencies(Path project, String... artifacts) throws IOException {
        String added = Stream.of(artifacts)
                .map(artifact -> artifact.replaceFirst(
                        "(.*):(.*)", "<dependency><groupId>$1</groupId><artifactId>$2</artifactId></dependency>"))
                .collect(Collectors.joining());
        Path pom = project.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceFirst("</dependencies>\\s*<build>", added + "$0"));
    }
}
