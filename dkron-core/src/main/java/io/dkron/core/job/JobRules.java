package io.dkron.core.job;

import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.schedule.Cron;
import io.dkron.core.schedule.DayRules;
import io.dkron.core.schedule.ScheduleDoubts;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import io.dkron.core.text.GoBool;
import io.dkron.core.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules for a job that can be checked without knowing other jobs. Where Dkron 4 has the same check, the message is
 * the same. Stateless.
 */
public final class JobRules {
    /** Maximum length of a name, in bytes of UTF-8. */
    public static final int LONGEST_NAME = 1024;

    private JobRules() {}

    /** The problems of single fields, then those of their combination. Does not check the name; see {@link #nameFault}. */
    public static List<Problem> check(JobDefinition job, Profile dialect) {
        Problems problems = new Problems();
        JobFields.all().forEach(field -> field.check(job, problems));
        scheduleFault(job, dialect).ifPresent(fault -> problems.addAll(List.of(fault)));
        problems.unless(
                job.parent().filter(job.name()::equals).isEmpty(),
                "parent_job",
                "the job can not have itself as parent");
        NeedsType.checkParents(job, problems);
        pipeline(job, problems);
        PipelineHead.check(job, problems);
        TaskPolicyType.checkJob(job, problems);
        ForEachType.checkJob(job, problems);
        if (job.executor().equals("shell")) {
            shell(job, problems);
        }
        WorkerTarget.declaring(job).ifPresent(target -> target.check(problems));
        HookType.checkParameters(job, problems);
        SecretUse.check(job.executor(), job.executorConfig(), problems);
        ParameterUse.check(job, problems);
        boolean ordered = job.startsAt().isEmpty()
                || job.expiresAt().isEmpty()
                || !job.startsAt().get().isAfter(job.expiresAt().get());
        problems.unless(ordered, "expires_at", "must not be before starts_at");
        days(job, dialect, problems);
        return problems.list();
    }

    /**
     * Values that should be true or false, but are neither, which nodes treat as the default, mail addresses with a
     * line break, which get no mail, invalid file modes and scripts. Stored jobs keep them, since older versions accepted them;
     * in new or changed jobs they are errors.
     */
    static List<Problem> unclear(JobDefinition job) {
        Problems problems = new Problems();
        problems.unless(
                Stream.of(job.ownerEmail().split(","))
                        .noneMatch(address -> address.strip().chars().anyMatch(Character::isISOControl)),
                "owner_email",
                "has a line break or another control character in an address; separate addresses by commas");
        if (job.executor().equals("shell")) {
            truth(job.executorConfig(), "shell", false, "executor_config.", problems);
            JobScript.problem(job.executorConfig())
                    .ifPresent(why -> problems.add("executor_config." + JobScript.KEY, why));
            problems.unless(
                    JobScript.of(job.executorConfig()).isEmpty() || !ShellDoubts.isForWindows(job),
                    "executor_config." + JobScript.KEY,
                    JobScript.NOT_ON_WINDOWS);
        }
        job.processors().forEach((name, config) -> {
            String path = "processors." + name + ".";
            truth(config, "forward", false, path, problems);
            if (name.equals("fluent")) {
                truth(config, "ack", true, path, problems);
            }
        });
        LogFileMode.of(job)
                .filter(text -> LogFileMode.parse(text).isEmpty())
                .ifPresent(text -> problems.add("processors.files." + LogFileMode.KEY, LogFileMode.RULE));
        return problems.list();
    }

    private static void truth(Map<String, String> config, String key, boolean usual, String path, Problems problems) {
        String text = config.getOrDefault(key, "");
        String asUsual = usual ? "(?i)|y|yes|on" : "(?i)|n|no|off";
        problems.unless(
                GoBool.parse(text).isPresent() || text.matches(asUsual),
                path + key,
                "must be true or false, not \"" + (text.length() <= 40 ? text : text.substring(0, 40) + "…") + "\"");
    }

    /**
     * Warnings about a valid job: runs that will fail, or settings that work differently than they look.
     *
     * @param hasExecutor whether a live member has an executor of this name
     */
    public static List<Problem> doubts(JobDefinition job, Predicate<String> hasExecutor) {
        Problems doubts = new Problems();
        if (hasFiveFields(job)) {
            doubts.add(
                    "schedule",
                    "the schedule has five fields, of which the first means seconds, as in Dkron 1.x; put 0 first if it"
                            + " should mean minutes");
        }
        ScheduleDoubts.of(job.schedule()).forEach(text -> doubts.add("schedule", text));
        if (!hasAddresses(job.ownerEmail())) {
            doubts.add("owner_email", "owner_email is not a comma-separated list of addresses: mails may not arrive");
        }
        if (job.executor().isEmpty()) {
            doubts.add("executor", "no executor: runs of this job fail");
        } else if (job.runsOnNodes() && !hasExecutor.test(job.executor())) {
            doubts.add("executor", "no live member has executor " + job.executor());
        }
        Jitter.warning(job).ifPresent(text -> doubts.add("jitter", text));
        CappedFieldWarnings.of(job, doubts);
        CallDoubts.of(job, doubts);
        ShellDoubts.of(job, doubts);
        SecretUse.doubts(job, doubts);
        ParameterUse.doubts(job, doubts);
        doubts.addAll(VariableWarnings.ofParameters(job));
        CredentialWarnings.of(job, doubts);
        return doubts.list();
    }

    /** A rough check: a text with display names or quotes only needs an {@code @}. */
    private static boolean hasAddresses(String owner) {
        if (owner.indexOf('<') >= 0 || owner.indexOf('"') >= 0) {
            return owner.indexOf('@') >= 0;
        }
        return Stream.of(owner.split(","))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .allMatch(each -> {
                    int at = each.indexOf('@');
                    boolean whole = each.chars().noneMatch(c -> c == ';' || Character.isWhitespace(c));
                    return whole && at > 0 && at == each.lastIndexOf('@') && at < each.length() - 1;
                });
    }

    /** Why the text is not a valid name for a new job; empty if it is. */
    static Optional<String> nameFault(String name, Profile dialect) {
        if (name.isEmpty()) {
            return Optional.of("name cannot be empty");
        }
        if (dialect == Profile.V4) {
            Optional<String> illegal = name.codePoints()
                    .filter(c -> !allowed(c))
                    .mapToObj(c -> "name contains illegal character '" + Character.toString(c) + "'")
                    .findFirst();
            if (illegal.isPresent()) {
                return illegal;
            }
        }
        return name.length() > LONGEST_NAME || name.getBytes(StandardCharsets.UTF_8).length > LONGEST_NAME
                ? Optional.of("name is longer than " + LONGEST_NAME + " bytes")
                : Optional.empty();
    }

    /** Converts any text to a name as Dkron 1.x does; the result may be empty. */
    static String slug(String text) {
        StringBuilder slug = new StringBuilder();
        text.strip().toLowerCase(Locale.ROOT).codePoints().forEach(c -> {
            if (c == ' ') {
                slug.append('-');
            } else if (Character.isLetter(c) || Character.isDigit(c) || c == '_' || c == '-') {
                slug.appendCodePoint(c);
            }
        });
        return slug.toString();
    }

    private static boolean allowed(int c) {
        return Character.getType(c) == Character.LOWERCASE_LETTER || c >= '0' && c <= '9' || c == '_' || c == '-';
    }

    static void checkTags(Map<String, String> tags, Problems problems) {
        tags.forEach((key, value) -> problems.unless(
                countIsValid(value), "tags." + key, "count must be an integer of at least 1, as in value:2"));
    }

    /** Whether a tag's value has a count of at least 1, or none. With more than one colon there is no count. */
    public static boolean countIsValid(String value) {
        int colon = value.indexOf(':');
        return colon < 0
                || value.indexOf(':', colon + 1) >= 0
                || value.substring(colon + 1).matches("\\+?0*[1-9]\\d{0,8}");
    }

    private static void pipeline(JobDefinition job, Problems problems) {
        ValueConditionType.checkOnParameters(job, problems);
        if (job.isSet(JobFields.OVERLAP_SCOPE)) {
            problems.unless(!job.hasParents(), "overlap_scope", "is only for the first job of a pipeline")
                    .unless(
                            job.isSet(JobFields.OVERLAP) || job.concurrency() == Concurrency.FORBID,
                            "overlap_scope",
                            "needs overlap, such as queue or skip");
        }
        if (job.isSet(JobFields.JOIN_PERIOD)) {
            problems.unless(job.hasParents(), "join_period", "is only for a job with parents")
                    .unless(
                            job.get(JobFields.JOIN) == Join.ALL,
                            "join_period",
                            "waits for all parents, so join must be all");
        }
    }

    private static void shell(JobDefinition job, Problems problems) {
        String timeout = job.executorConfig().getOrDefault("timeout", "");
        problems.unless(
                timeout.isEmpty() || GoDuration.parse(timeout).isPresent(),
                "executor_config.timeout",
                "Error parsing job timeout value");
        String limit = job.executorConfig().getOrDefault("mem_limit", "");
        if (!limit.isEmpty()) {
            ByteSize.parse(
                    limit,
                    why -> problems.add("executor_config.mem_limit", "Error parsing job memory limit value: " + why));
        }
    }

    private static void days(JobDefinition job, Profile dialect, Problems problems) {
        DayRules days = job.days();
        problems.unless(
                !job.hasParents() || days.equals(DayRules.NONE),
                job.parent().isPresent() ? "parent_job" : "needs",
                "makes the job run whenever its parent succeeds: give calendars and every_weeks to the parent");
        problems.unless(
                days.everyWeeks() == 1 || job.startsAt().isPresent(),
                "starts_at",
                "must be set, since every_weeks counts from its week");
        problems.unless(
                days.onExcluded() == DayRules.OnExcluded.SKIP
                        || ScheduleParser.parse(job.schedule(), job.name().value(), fiveFields(dialect))
                                .match(DayRules::canMove, wrong -> true),
                "on_excluded",
                "must be skip, unless the schedule names times of day, 48 at most");
    }

    /** How the dialect treats a schedule of five fields. */
    static FiveFields fiveFields(Profile dialect) {
        return dialect == Profile.V4 ? FiveFields.REFUSED : FiveFields.SECONDS_FIRST;
    }

    private static boolean hasFiveFields(JobDefinition job) {
        return ScheduleParser.parse(job.schedule(), job.name().value(), FiveFields.SECONDS_FIRST)
                .match(schedule -> schedule instanceof Cron cron && cron.fiveFields(), problems -> false);
    }

    private static Optional<Problem> scheduleFault(JobDefinition job, Profile dialect) {
        if (job.schedule().isEmpty() && job.hasParents()) {
            return Optional.empty();
        }
        return ScheduleParser.parse(job.schedule(), job.name().value(), fiveFields(dialect)).problems().stream()
                .findFirst();
    }
}
