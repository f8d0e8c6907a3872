package io.dkron.tests.libraries;

/** Members of a CDI bean, for {@link Framework#build}. */
final class CdiReleases {
    static final String OWN_BEANS = """
            static final io.micrometer.observation.ObservationRegistry REGISTRY =
                    io.micrometer.observation.ObservationRegistry.create();

            @Produces @Singleton
            static io.micrometer.observation.ObservationRegistry injectedNowhere() {
                REGISTRY.observationConfig().observationHandler(context -> true);
                return REGISTRY;
            }

            @Produces
            static DkronWorker.Builder builder() {
                return DkronWorker.builder(System.getenv("DKRON_APP"), System.getenv("DKRON_SERVERS"));
            }

            @Produces
            static DkronClient ownClient() {
                return DkronClient.offline("our own");
            }

            @Inject DkronClient client;

            @DkronJob(schedule = "@every 1s")
            void local() {
                try {
                    client.jobs();
                } catch (RuntimeException e) {
                    System.out.println("observed=" + REGISTRY.getCurrentObservation().getContext().getName() + " " + e);
                }
            }""";

    private static final String PLAIN = """
            @Inject DkronClient client;

            @DkronJob(schedule = "@every 1s")
            void client(JobRun run) {
                try {
                    client.jobs();
                } catch (DkronException e) {
                    run.output().print(e.status());
                }
            }

            static void awaitGate() {
                Path.of(System.getenv("SHARED"), "begun").toFile().mkdir();
                while (!Files.exists(Path.of(System.getenv("SHARED"), "gate"))) {
                    java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
                }
            }
            """;

    private static final String OBSERVER = """
            void start(@Observes @Priority(9000) io.quarkus.runtime.StartupEvent event) { awaitGate(); }""";

    private static final String LISTENER = """
            @jakarta.servlet.annotation.WebListener
            public static class Listener implements jakarta.servlet.ServletContextListener {
                public void contextInitialized(jakarta.servlet.ServletContextEvent event) { awaitGate(); }
            }""";

    private CdiReleases() {}

    /** Produces no bean. The last step of its start waits for the file {@code gate}. */
    static String plain(Framework framework) {
        return PLAIN + (framework == Framework.QUARKUS ? OBSERVER : LISTENER);
    }
}
