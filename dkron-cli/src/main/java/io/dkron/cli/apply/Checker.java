package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobParents;
import io.dkron.cli.file.JobSource;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.UpstreamPrefix;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lets the server check jobs before anything is changed. An unknown field is an error here, although the server would
 * accept the job: in a file that a person wrote, it is probably a mistake.
 *
 * <p>A job is checked without those parents that are in the files, since these may not be stored yet, or may be
 * stored with other parents. {@link JobOrder} checks for cycles. Likewise, a job is checked without its calendars if
 * some of them are only in the files.
 */
public final class Checker {
    private static final Pattern MISSING_CALENDAR = Pattern.compile("there is no calendar ([\\w-]+)");
    private static final List<String> CALENDAR_FIELDS = List.of("exclude", "only", "on_excluded");

    private final ApiClient api;
    private final Set<String> newCalendars;
    private final List<Fault> faults = new ArrayList<>();

    /** @param calendars the planned changes of the calendars in the files */
    public Checker(ApiClient api, List<CalendarChange> calendars) {
        this.api = api;
        newCalendars = calendars.stream()
                .filter(change -> change.kind() == Change.Kind.CREATE)
                .map(change -> change.source().name())
                .collect(Collectors.toSet());
    }

    /**
     * Checks all jobs.
     *
     * @throws JobFileException with all errors of all jobs
     * @throws ApiException if the server does not answer or cannot check them
     */
    public List<Checked> check(List<JobSource> jobs) {
        Set<String> names = jobs.stream().map(JobSource::name).collect(Collectors.toSet());
        List<Checked> checked = new ArrayList<>();
        Set<String> unstored = new HashSet<>();
        for (JobSource job : jobs) {
            Set<String> inFiles = job.parents().stream().filter(names::contains).collect(Collectors.toSet());
            // A step's fields were checked when its file was read, so the server could only add that the parent is
            // missing.
            boolean isStepOfNewParent =
                    job.pipeline().isPresent() && inFiles.stream().anyMatch(unstored::contains);
            Optional<Checked> valid = !inFiles.isEmpty() && !isStepOfNewParent && needsWholeCheck(job.fields())
                    ? checkWhole(job, inFiles)
                    : check(job, inFiles, false);
            valid.ifPresent(checked::add);
            if (valid.filter(Checked::isNew).isPresent()) {
                unstored.add(job.name());
            }
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
        return checked;
    }

    private static boolean needsWholeCheck(Map<String, Object> job) {
        return job.getOrDefault("needs", Json.NULL) != Json.NULL
                || job.containsKey("overlap_scope")
                || FollowerFields.areIn(job);
    }

    /** The server checks the fields themselves before it looks for the jobs that they name. */
    private Optional<Checked> checkWhole(JobSource job, Set<String> parentsInFiles) {
        try {
            Map<String, Object> body = api.ask(Call.post("/v1/jobs/validate?count=1&strict", job.json()))
                    .object();
            return Optional.of(new Checked(
                    job,
                    Definition.of(Fields.object(body, "job")),
                    "{}",
                    zone(body),
                    warnings(body, true),
                    Fields.flag(body, "new")));
        } catch (ApiException e) {
            if (!refuses(e)) {
                throw e;
            }
            boolean valid = e.type().equals("parent-not-found")
                    || e.problems().stream()
                            .allMatch(problem ->
                                    problem.message().startsWith("makes a cycle") || namesNewCalendar(problem));
            if (!valid) {
                faults.addAll(faults(job, e));
            }
            return valid ? check(job, parentsInFiles, false) : Optional.empty();
        }
    }

    private Optional<Checked> check(JobSource job, Set<String> parentsInFiles, boolean withoutCalendars) {
        boolean follows = !parentsInFiles.isEmpty();
        Map<String, Object> sent = follows ? without(job, parentsInFiles) : job.fields();
        if (withoutCalendars) {
            sent.keySet().removeAll(CALENDAR_FIELDS);
        }
        Answer answer;
        try {
            answer = api.ask(Call.post("/v1/jobs/validate?count=1&strict", Json.write(sent)));
        } catch (ApiException e) {
            if (!refuses(e)) {
                throw e;
            }
            if (!withoutCalendars
                    && !e.problems().isEmpty()
                    && e.problems().stream().allMatch(this::namesNewCalendar)) {
                return check(job, parentsInFiles, true);
            }
            faults.addAll(faults(job, e));
            return Optional.empty();
        }
        Map<String, Object> body = answer.object();
        Definition definition = Definition.of(Fields.object(body, "job"));
        if (follows) {
            definition = FollowerFields.restore(withParents(definition, job), job.fields());
            definition = hasSchedule(job.fields()) ? definition : definition.with("schedule", "");
        }
        if (withoutCalendars) {
            definition = withCalendars(definition, job.fields());
        }
        return Optional.of(new Checked(
                job,
                definition,
                new String(
                        Json.write(follows || withoutCalendars ? Map.of() : Fields.object(body, "schedule")),
                        StandardCharsets.UTF_8),
                zone(body),
                warnings(body, follows).stream()
                        .filter(warning ->
                                parentsInFiles.stream().noneMatch(parent -> namesVariableOf(parent, warning)))
                        .toList(),
                Fields.flag(body, "new")));
    }

    /** The server was not told of this parent, so it takes the parent's variables for mistakes. */
    private static boolean namesVariableOf(String parent, String warning) {
        return warning.contains(UpstreamPrefix.of(parent))
                || warning.contains(RunVariables.parentVariable(parent) + ",");
    }

    private static String zone(Map<String, Object> body) {
        return Fields.text(Fields.object(body, "schedule"), "timezone");
    }

    /** @param follows it has parents in the files, so only its save can tell whether they declare what it inherits */
    private static List<String> warnings(Map<String, Object> body, boolean follows) {
        return Fields.strings(body, "warnings").stream()
                .filter(warning -> !follows || !(warning.startsWith("schedule ") || warning.contains(" has inherit, ")))
                .toList();
    }

    boolean namesNewCalendar(Problem problem) {
        Matcher missing = MISSING_CALENDAR.matcher(problem.message());
        return missing.lookingAt() && newCalendars.contains(missing.group(1));
    }

    private static Definition withCalendars(Definition checked, Map<String, Object> written) {
        Definition definition = checked;
        for (String field : CALENDAR_FIELDS) {
            if (written.containsKey(field)) {
                definition = definition.with(field, written.get(field));
            }
        }
        return definition;
    }

    private static Definition withParents(Definition checked, JobSource job) {
        List<Map<String, Object>> needs = JobParents.needs(job.fields());
        Definition definition = needs.isEmpty() ? checked : checked.with("needs", needs);
        return JobParents.of(job.fields()).containsValue("parent_job")
                ? definition.with("parent_job", job.parents().get(0))
                : definition;
    }

    /** The job without these parents, and with a schedule, which it may need then. */
    private static Map<String, Object> without(JobSource job, Set<String> parents) {
        Map<String, Object> fields = new LinkedHashMap<>(job.fields());
        if (fields.get("parent_job") instanceof String parent && parents.contains(parent.strip())) {
            fields.remove("parent_job");
        }
        fields.computeIfPresent(
                "needs",
                (field, all) -> JobParents.needs(job.fields()).stream()
                        .filter(need -> !parents.contains((String) need.get("job")))
                        .toList());
        fields.remove("for_each"); // it may name one of them
        if (JobParents.of(fields).isEmpty()) {
            FollowerFields.remove(fields);
        }
        if (!hasSchedule(fields)) {
            fields.put("schedule", "@manually");
        }
        return fields;
    }

    private static boolean hasSchedule(Map<String, Object> job) {
        Object schedule = job.getOrDefault("schedule", Json.NULL);
        return schedule != Json.NULL && !(schedule instanceof String text && text.isBlank());
    }

    private static boolean refuses(ApiException e) {
        return Set.of("validation", "malformed", "parent-not-found", "too-large")
                .contains(e.type());
    }

    private List<Fault> faults(JobSource job, ApiException e) {
        if (e.type().equals("parent-not-found") && !e.problems().isEmpty()) { // its index may be that of a shorter list
            String message = e.problems().get(0).message();
            return List.of(job.parentFault(message.substring(message.lastIndexOf(' ') + 1), message));
        }
        if (e.problems().isEmpty()) {
            String field = e.type().equals("parent-not-found") ? "parent_job" : "";
            String parent = job.parents().stream()
                    .findFirst()
                    .map(name -> " (\"" + name + "\")")
                    .orElse("");
            return List.of(job.fault(new Problem(field, e.detail() + (field.isEmpty() ? "" : parent))));
        }
        return e.problems().stream()
                .filter(problem -> !namesNewCalendar(problem))
                .map(job::fault)
                .toList();
    }
}
