package io.dkron.core.job;

import io.dkron.core.cluster.Member;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.schedule.JobZone;
import io.dkron.core.schedule.ScheduleDoubts;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.schedule.WrittenSchedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads a job from a client and finds all its problems. For one use. */
final class JobReader {
    private static final Set<String> KNOWN = known();
    private static final Set<String> BUILT_IN = Set.of("shell", "http", "grpc");

    private final JsonFields in;
    private final String prefix;
    private final JobJson.Reading reading;
    private final Problems wrongTypes = new Problems();
    private final Problems broken = new Problems();

    JobReader(Map<String, Object> object, String prefix, JobJson.Reading reading) {
        this.prefix = prefix;
        this.reading = reading;
        this.in = new JsonFields(object, KNOWN, prefix, wrongTypes);
    }

    JobJson.Parsed read() {
        return read(List.of());
    }

    /** @param before ambiguous values of the stored job, which are accepted again */
    JobJson.Parsed read(List<Problem> before) {
        Optional<JobName> name = name();
        // A definition needs a name. To check the other fields, an invalid one is replaced by one that no parent can
        // have.
        JobDefinition.Builder builder =
                JobDefinition.named(name.map(JobName::value).orElse("\0"));
        JobFields.read(new FieldType.Input(in, broken, prefix), builder);
        JobDefinition job = ImpliedValues.apply(asMeant(builder.build()), field -> in.has(field.jsonName()));
        checkAllNodes(job);
        Optional<JobJson.Counters> counters = reading.restore() ? Optional.of(counters()) : Optional.empty();
        JobRules.check(job, reading.dialect()).forEach(this::add);
        List<JobWarning> warnings = new ArrayList<>();
        in.unknown().stream()
                .limit(JobJson.MOST_FAULTS)
                .forEach(field -> warnings.add(JobWarning.field(prefix, field.substring(prefix.length()))));
        for (Problem problem : JobRules.unclear(job)) {
            if (reading.restore() || before.contains(problem)) {
                warnings.add(JobWarning.of(new Problem(prefix + problem.field(), problem.message())));
            } else {
                add(problem);
            }
        }
        if (!wrongTypes.isEmpty() || !broken.isEmpty()) {
            warnings.stream().map(JobWarning::problem).forEach(broken::add); // may explain the errors
            throw refused();
        }
        if (ScheduleDoubts.isBackwards(job.schedule())) {
            warnings.add(JobWarning.backwards(prefix + "schedule", job.schedule()));
        }
        return new JobJson.Parsed(job, warnings, counters);
    }

    /** Corrects surrounding white space and upper or lower case where the meaning is clear. */
    private JobDefinition asMeant(JobDefinition job) {
        FiveFields fiveFields = JobRules.fiveFields(reading.dialect());
        JobDefinition.Builder meant = job.with()
                .schedule(WrittenSchedule.plain(job.schedule(), job.name().value(), fiveFields))
                .timezone(JobZone.plain(job.timezone()))
                .executor(executor(job.executor().strip()));
        job.parent().map(parent -> parent.value().strip()).ifPresent(parent -> {
            if (parent.isEmpty()) {
                meant.noParent();
            } else {
                meant.parent(new JobName(parent));
            }
        });
        if (job.isSet(JobFields.OVERLAP)) { // so that clients which know only this field see that runs do not overlap
            meant.concurrency(Concurrency.FORBID);
        }
        return meant.build();
    }

    /** Exports have this key, so that they mean the same here and to {@link SafeDefaults}. */
    private void checkAllNodes(JobDefinition job) {
        String key = SafeDefaults.ALL_NODES;
        if (in.has(key) && WorkerTarget.of(job).isEmpty()) {
            boolean counted = TagCounts.smallest(job.tags()) != TagCounts.ALL;
            if (in.bool(key, !counted) == counted) {
                add(new Problem(
                        key,
                        counted
                                ? "cannot be true, since a tag has a count; remove one of them"
                                : "can be false only if a tag has a count, as in " + Member.NODE_TAG + "=true:1"));
            }
        }
    }

    private static String executor(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return BUILT_IN.contains(lower) ? lower : name;
    }

    private Optional<JobName> name() {
        String sent = in.text("name", reading.pathName().orElse(""));
        if (in.has("name") && !wrongTypes.isEmpty()) {
            return Optional.empty();
        }
        if (!sent.isEmpty() && reading.stored().test(sent)) {
            return Optional.of(new JobName(sent));
        }
        String name = reading.dialect() == Profile.V1 ? JobRules.slug(sent) : sent;
        Optional<String> fault = JobRules.nameFault(name, reading.dialect());
        fault.ifPresent(message -> broken.add(prefix + "name", message));
        return fault.isPresent() ? Optional.empty() : Optional.of(new JobName(name));
    }

    private JobJson.Counters counters() {
        String status = in.text("status", "");
        return new JobJson.Counters(
                in.integer("success_count", 0, Long.MAX_VALUE, 0),
                in.integer("error_count", 0, Long.MAX_VALUE, 0),
                in.time("last_success"),
                in.time("last_error"),
                EnumLookup.find(JobStatus.values(), JobStatus::text, status)
                        .filter(s -> s != JobStatus.RUNNING)
                        .orElse(JobStatus.NONE));
    }

    /** Adds the problem, unless the field has a wrong type: then only the default in its place breaks the rule. */
    private void add(Problem problem) {
        String field = prefix + problem.field();
        if (wrongTypes.list().stream().noneMatch(p -> p.field().equals(field))) {
            broken.add(field, problem.message());
        }
    }

    private InvalidInputException refused() {
        List<Problem> all = new ArrayList<>(wrongTypes.list());
        all.addAll(broken.list());
        all.sort(Comparator.comparingInt(this::order)); // stable: problems of one field keep their order
        return wrongTypes.isEmpty() ? new InvalidInputException(all) : new MalformedInputException(all);
    }

    private int order(Problem problem) {
        String field = problem.field().substring(prefix.length());
        int place = ORDER.indexOf(field.split("[.\\[]", 2)[0]); // tags.role and links[0] count as their field
        return place < 0 ? ORDER.size() : place;
    }

    private static final List<String> ORDER = List.copyOf(KNOWN);

    private static Set<String> known() {
        Set<String> names = new LinkedHashSet<>(JobFields.names());
        names.addAll(JobJson.computedFields());
        names.addAll(SafeDefaults.FILE_KEYS);
        return Collections.unmodifiableSet(names);
    }
}
