package io.dkron.core.notification;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobLink;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.text.WebAddress;
import io.dkron.core.time.GoDuration;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What a person needs to know from a notification, before it gets the form of a mail or a chat message. All texts are
 * plain, and free of control characters.
 *
 * @param output the last lines of the run's output
 * @param page the run or the job in the dashboard; empty without the setting {@code public-url}
 * @param links those of the job
 */
public record NoticeSummary(
        String title,
        ExecutionState state,
        List<Fact> facts,
        List<String> output,
        String description,
        Optional<JobLink> page,
        List<JobLink> links) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss z", Locale.US);
    private static final int MAX_LINES = 30;
    private static final int MAX_OUTPUT = 8_000;
    private static final int MAX_REASON = 500;

    /** A labelled value of one line. */
    public record Fact(String label, String value) {}

    /**
     * What is the same for all notifications of a server.
     *
     * @param publicUrl at which people reach the cluster; empty if it is unknown
     * @param zone for the times of jobs without a time zone
     */
    public record Context(String publicUrl, ZoneId zone) {}

    public NoticeSummary {
        facts = List.copyOf(facts);
        output = List.copyOf(output);
        links = List.copyOf(links);
    }

    /**
     * @param run the stored execution; empty for an alert, for a start, and if it was deleted
     * @param job its current definition; empty if it was deleted
     */
    public static NoticeSummary of(
            Notice notice, Optional<Execution> run, Optional<JobDefinition> job, Context context) {
        Notice.Subject subject = notice.subject();
        ZoneId zone = job.map(known -> JobZone.parse(known.timezone()))
                .filter(parsed -> parsed.problems().isEmpty())
                .flatMap(parsed -> parsed.orThrow().named())
                .orElse(context.zone());
        String printed =
                run.map(known -> ExecutionJson.text(known.output().bytes())).orElse("");
        List<Fact> facts = new ArrayList<>();
        add(facts, "Job", name(subject, job));
        if (notice.isOfAlert()) {
            add(facts, "Schedule", job.map(JobDefinition::schedule).orElse(""));
            add(facts, "Since", time(subject.startedAt(), zone));
            add(facts, "Until", subject.finishedAt().map(end -> time(end, zone)).orElse(""));
        } else {
            add(facts, "Node", subject.node());
            add(facts, "Started", time(subject.startedAt(), zone));
            add(
                    facts,
                    "Duration",
                    subject.finishedAt()
                            .map(end -> duration(subject.startedAt(), end))
                            .orElse(""));
            add(
                    facts,
                    "Reason",
                    run.filter(known -> !subject.success())
                            .map(known -> reason(known, printed))
                            .orElse(""));
        }
        add(facts, "Owner", job.map(JobDefinition::owner).orElse(""));
        return new NoticeSummary(
                TextExcerpts.line(title(notice)),
                subject.state(),
                facts,
                TextExcerpts.lastLines(printed, MAX_LINES, MAX_OUTPUT),
                TextExcerpts.plain(
                        job.map(known -> known.get(JobFields.DESCRIPTION)).orElse("")),
                page(notice, run.isPresent() || notice.moment() == Moment.START, job.isPresent(), context),
                job.stream()
                        .flatMap(known -> known.get(JobFields.LINKS).stream())
                        .filter(link -> WebAddress.isValid(link.url())) // another program may have stored the job
                        .map(link -> new JobLink(TextExcerpts.line(link.title()), link.url()))
                        .toList());
    }

    /** For an alert about a server, which has no job. */
    public static NoticeSummary ofServer(Notice notice, Context context) {
        Notice.Subject subject = notice.subject();
        List<Fact> facts = new ArrayList<>();
        add(facts, "Server", subject.node());
        add(facts, "Time", time(subject.startedAt(), context.zone()));
        Optional<JobLink> dashboard = page(notice, false, false, context);
        return new NoticeSummary(
                TextExcerpts.line(subject.headline()), subject.state(), facts, List.of(), "", dashboard, List.of());
    }

    /** With the chain run of a failed step, and the jobs that it keeps from running. */
    public NoticeSummary withChainRun(String id, String blocked) {
        List<Fact> all = new ArrayList<>(facts);
        add(all, "Pipeline", "chain run " + id);
        add(all, "Blocks", blocked);
        return new NoticeSummary(title, state, all, output, description, page, links);
    }

    private static void add(List<Fact> facts, String label, String value) {
        String line = TextExcerpts.line(value);
        if (!line.isEmpty()) {
            facts.add(new Fact(label, line));
        }
    }

    static String title(Notice notice) {
        Notice.Subject subject = notice.subject();
        if (!subject.headline().isEmpty()) {
            return subject.headline();
        }
        return switch (subject.state()) {
                    case SUCCESS -> "Succeeded: ";
                    case FAILED, LOST -> "Failed: ";
                    case CANCELLED -> "Cancelled: ";
                    case WAITING, RUNNING -> "Started: ";
                }
                + subject.job();
    }

    private static String name(Notice.Subject subject, Optional<JobDefinition> job) {
        return job.map(JobDefinition::displayName)
                .filter(shown -> !shown.isBlank())
                .map(shown -> subject.job() + " (" + shown + ")")
                .orElse(subject.job().value());
    }

    static String time(Instant at, ZoneId zone) {
        return TIME.format(at.atZone(zone.equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone)); // which would be "Z"
    }

    private static String duration(Instant start, Instant end) {
        Duration took = end.isAfter(start) ? Duration.between(start, end) : Duration.ZERO;
        return GoDuration.format(took.truncatedTo(took.toMinutes() > 0 ? ChronoUnit.SECONDS : ChronoUnit.MILLIS));
    }

    /** The output of a failed run begins with its error. At a limit, that line names only the signal. */
    private static String reason(Execution run, String printed) {
        String error = TextExcerpts.start(printed.lines().findFirst().orElse(""), MAX_REASON);
        String reason = switch (run.termination().reason().orElse(Termination.Reason.ERROR)) {
            case EXIT_CODE ->
                run.termination().exitCode().stream()
                        .mapToObj(code -> "exit code " + code)
                        .findFirst()
                        .orElse(error);
            case TIMEOUT -> "timeout";
            case MEMORY_LIMIT -> "memory limit exceeded";
            case NODE_STOPPED -> "the node was stopped";
            case CANCELLED -> run.cancelledBy().isEmpty() ? "cancelled" : "cancelled by " + run.cancelledBy();
            case SIGNAL, ERROR, NO_TARGET, NOT_STARTED, OUTCOME_UNKNOWN -> error;
        };
        return run.attempt() > 1 ? reason + ", in attempt " + run.attempt() : reason;
    }

    static Optional<JobLink> page(Notice notice, boolean hasRun, boolean hasJob, Context context) {
        if (context.publicUrl().isEmpty()) {
            return Optional.empty();
        }
        String dashboard = context.publicUrl().replaceFirst("/+$", "") + "/ui/";
        String name = notice.subject().job().value();
        String jobPage = dashboard + "jobs/" + segment(name);
        if (!hasJob) {
            return Optional.of(new JobLink("Open the dashboard", dashboard));
        }
        return Optional.of(
                hasRun
                        ? new JobLink(
                                "Open the run",
                                jobPage + "/runs/"
                                        + segment(notice.subject().execution().toString()))
                        : new JobLink("Open the job", name.equals("new") ? jobPage + "/" : jobPage)); // else the editor
    }

    private static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The page, then the job's links. */
    List<JobLink> allLinks() {
        List<JobLink> all = new ArrayList<>(page.stream().toList());
        all.addAll(links);
        return all;
    }

    /** The default text of a mail. The output comes last, so that it cannot pass for one of our lines. */
    public String text() {
        List<String> paragraphs = new ArrayList<>(List.of(title));
        paragraphs.add(String.join(
                "\n",
                facts.stream()
                        .map(fact -> String.format("%-10s%s", fact.label() + ":", fact.value()))
                        .toList()));
        paragraphs.add(description);
        paragraphs.add(String.join(
                "\n",
                allLinks().stream()
                        .map(link -> link.title() + ": " + link.url())
                        .toList()));
        if (!output.isEmpty()) {
            paragraphs.add("Last lines of the output:\n    " + String.join("\n    ", output));
        }
        paragraphs.removeIf(String::isBlank);
        return String.join("\n\n", paragraphs) + "\n";
    }

    @Override
    public String toString() {
        return "NoticeSummary[" + state + "]";
    }
}
