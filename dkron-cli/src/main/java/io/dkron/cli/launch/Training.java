package io.dkron.cli.launch;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The training run of {@code dkron optimize}. Sends typical requests to the node, so that the class-data archive
 * contains the classes that they need. The answers are ignored.
 */
final class Training {
    private static final String JOB = "{\"name\":\"train\",\"schedule\":\"@every 1h\",\"executor\":\"shell\","
            + "\"executor_config\":{\"command\":\"true\",\"shell\":\"true\"}}";
    private static final List<String> PATHS = List.of(
            "/health",
            "/health/ready",
            "/v1",
            "/v1/jobs",
            "/v1/jobs/train",
            "/v1/jobs/train/executions",
            "/v1/members",
            "/v1/leader",
            "/v1/busy",
            "/metrics",
            "/ui/",
            "/ui/jobs",
            "/v1/jobs/none");

    private Training() {}

    /**
     * @param url of the node, without a slash at the end
     * @param more further work, done while the job {@code train} exists
     */
    static void run(String url, Consumer<String> more) {
        LocalClient server = new LocalClient(url);
        WarmUp.tasks(Optional.of(url)).forEach(Runnable::run);
        server.send("POST", "/v1/jobs", JOB);
        server.send("POST", "/v1/jobs/train/run", "");
        PATHS.forEach(path -> server.send("GET", path, ""));
        more.accept(url);
        server.send("DELETE", "/v1/jobs/train", "");
        MemoryTrimmer.trim();
    }
}
