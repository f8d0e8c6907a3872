package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.core.job.JobScript;
import io.dkron.core.schedule.Cron;
import io.dkron.core.schedule.ScheduleParser;
import io.dkron.core.schedule.ScheduleParser.FiveFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds new jobs that have the schedule and command of another job, as after a repeated import under other names. */
public final class DuplicateFinder {
    /** @param other the name of a job that is stored or in the files */
    public record Duplicate(Checked job, String other) {}

    /** @param times equal for cron expressions that match the same times, however they are written */
    private record Work(Object times, String command) {}

    private DuplicateFinder() {}

    /** The duplicates that the plan would create. Reads the server's jobs only if it creates a scheduled command. */
    public static List<Duplicate> find(ApiClient api, List<Change> plan) {
        List<Checked> created = wanted(plan, true);
        Set<Work> searched = created.stream()
                .flatMap(job -> work(job.definition().fields()).stream())
                .collect(Collectors.toSet());
        if (searched.isEmpty()) {
            return List.of();
        }
        Set<String> planned = plan.stream().map(Change::name).collect(Collectors.toSet());
        Map<Work, String> owners = new HashMap<>();
        api.each(Call.get("/v1/jobs"), job -> {
            String name = Fields.text(job, "name");
            if (!planned.contains(name)) { // the others are deleted, or count as the files define them
                work(job).filter(searched::contains).ifPresent(work -> owners.putIfAbsent(work, name));
            }
        });
        for (Checked job : wanted(plan, false)) {
            work(job.definition().fields())
                    .ifPresent(work -> owners.putIfAbsent(work, job.source().name()));
        }
        List<Duplicate> duplicates = new ArrayList<>();
        for (Checked job : created) {
            work(job.definition().fields())
                    .map(work -> owners.putIfAbsent(work, job.source().name()))
                    .ifPresent(other -> duplicates.add(new Duplicate(job, other)));
        }
        return duplicates;
    }

    private static List<Checked> wanted(List<Change> plan, boolean created) {
        return plan.stream()
                .filter(change -> (change.kind() == Change.Kind.CREATE) == created)
                .flatMap(change -> change.wanted().stream())
                .toList();
    }

    /** Empty for a job without a command, or one that no schedule starts. */
    private static Optional<Work> work(Map<String, Object> job) {
        String schedule = Fields.text(job, "schedule");
        Map<String, Object> config = Fields.object(job, "executor_config");
        String command = Fields.text(config, config.containsKey("command") ? "command" : JobScript.KEY);
        if (command.isBlank() || schedule.isEmpty() || schedule.equals("@manually")) {
            return Optional.empty();
        }
        Object times = ScheduleParser.parse(schedule, "", FiveFields.SECONDS_FIRST)
                .<Object>match(parsed -> parsed instanceof Cron cron ? cron.masks() : schedule, problems -> schedule);
        return Optional.of(new Work(times, command.strip()));
    }
}
