package io.dkron.cli.upgrade;

/** A change that the upgrade makes, and what to do about it. In the order in which they are printed. */
enum UpgradeAdvice {
    OLDER_NODE(
            "nodes", "These nodes are older than 1.0.0, and will be refused. Upgrade them after a stop of all nodes."),
    NO_CLUSTER_KEY(
            "nodes",
            "The cluster has no key, so an upgraded node on a network address or with a login does not start."
                    + " Set trusted-network on each node as you upgrade it, or stop all nodes and set encrypt."),
    LIMITED_EDITOR(
            "accounts",
            "Limited editors can no longer save jobs that run on a server. To allow that, give them"
                    + " --nodes dkron_server=any after the upgrade."),
    OPEN_SECRET(
            "secrets",
            "A secret without a scope will be closed to limited editors. If they use it, give it --jobs or --caller."),
    VERSION_TAG(
            "jobs", "These jobs select nodes by the version 1.0.0, so no upgraded node will run them. Change the tag."),
    INVALID_RESULT(
            "jobs",
            "Recent runs wrote a result that was cut, skipped or masked. Such a run will fail. Correct the result."),
    DIFFERING_RESULTS(
            "jobs",
            "The nodes of a recent run wrote different results. Followers will not start then. Let only one node write."),
    FAILED_TASKS(
            "jobs",
            "A job will count as failed while it has failed tasks, and they will not expire. Beyond 100,000, or half"
                    + " of the store's limit, the oldest are deleted. Retry or discard them."),
    REPEATED_DELIVERY(
            "jobs",
            "A webhook with a token will run every delivery that has no Idempotency-Key. If its sender repeats"
                    + " deliveries, set hook.dedupe."),
    OVERLAP("jobs", "A manual run will obey overlap. Add --force to scripts that must start a second run."),
    REQUEST_TIMEOUT(
            "jobs",
            "The job's timeout will replace the executor's 30 s. To keep those, set timeout in executor_config."),
    START_TIMEOUT(
            "jobs",
            "The job's timeout will be added to the five minutes in which its container must start."
                    + " To keep that limit, set start_timeout in executor_config."),
    RETRY_DELAY(
            "jobs", "retry_max_delay will no longer shorten retry_delay. To retry as soon as now, lower retry_delay."),
    JOIN_BY_PERIOD(
            "jobs",
            "A join by period will wait while a run of a parent in its period has failed or was missed."
                    + " Repair such runs, or give the parent allow_failure."),
    PIPELINE(
            "pipelines",
            "At its next apply, a pipeline gets a job of its own name that has the schedule, and its runs queue"
                    + " behind each other. Grants and secrets that name only its first step must name the pipeline."),
    PIPELINE_NAME("jobs", "A pipeline will need this name for its own job. Rename the job before the next apply."),
    APPLICATION(
            "applications",
            "The libraries have changes of their own; for example, a task in a transaction needs the outbox."
                    + " Read the changelog before you upgrade the library.");

    private final String subjects;
    private final String text;

    UpgradeAdvice(String subjects, String text) {
        this.subjects = subjects;
        this.text = text;
    }

    /** What the listed names are. */
    String subjects() {
        return subjects;
    }

    String text() {
        return text;
    }
}
