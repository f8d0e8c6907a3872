package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.file.JobSource;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Makes the planned changes, each only if its job has not changed since the comparison. For one use. */
public final class Applier {
    private final ApiClient api;
    private final Consumer<Change> done;
    private final Consumer<String> failed;
    private final Set<String> failedPipelines = new HashSet<>();
    private int failures;

    /**
     * @param done called after each successful change
     * @param failed called with the reason of each failure
     */
    public Applier(ApiClient api, Consumer<Change> done, Consumer<String> failed) {
        this.api = api;
        this.done = done;
        this.failed = failed;
    }

    /**
     * Makes all changes, even if some fail. After a failure nothing is deleted, and no further step of
     * that pipeline is saved. A new pipeline gets its schedule, hook and tasks once all its steps are stored.
     *
     * @param warnings gets those that the check could not give, since other jobs were not stored yet
     * @return how many changes failed or were skipped
     */
    public int apply(List<Change> changes, Consumer<String> warnings) {
        // Their first steps are about to lose the schedule, so the heads need it at once.
        Set<String> running = changes.stream()
                .filter(Change::getsHead)
                .flatMap(change -> change.pipeline().stream())
                .collect(Collectors.toSet());
        Set<String> starting = changes.stream()
                .filter(change -> StartFields.areAddedBy(change) && !running.contains(change.name()))
                .map(Change::name)
                .collect(Collectors.toSet());
        // Those pipelines come first, since a join below them is judged by their schedules.
        Map<Boolean, List<Change>> saves = changes.stream()
                .filter(change -> change.kind() != Change.Kind.DELETE)
                .collect(Collectors.partitioningBy(
                        change -> change.pipeline().filter(starting::contains).isPresent()));
        int leftOut = saveAll(saves.get(true), starting, warnings) + saveAll(saves.get(false), starting, warnings);
        if (leftOut > 0) {
            failed.accept(leftOut + " steps were not saved, since an earlier step of their pipeline failed");
        }
        leftOut += delete(changes, warnings);
        return failures + leftOut;
    }

    /** @return how many were skipped */
    private int saveAll(List<Change> saves, Set<String> starting, Consumer<String> warnings) {
        List<Change> unstarted = new ArrayList<>();
        int leftOut = 0;
        for (Change change : saves) {
            if (isStopped(change)) {
                leftOut++;
            } else if (starting.contains(change.name())) {
                attempt(change, () -> unstarted.add(saveWithoutStart(change)));
            } else {
                attempt(change, () -> apply(change, warnings));
            }
        }
        unstarted.forEach(head -> start(head, warnings));
        return leftOut;
    }

    /** After a failed step, its followers might follow somebody else's job of that name. */
    private boolean isStopped(Change change) {
        return change.kind() != Change.Kind.KEEP
                && change.pipeline().filter(failedPipelines::contains).isPresent();
    }

    /** @return the change that is left to make */
    private Change saveWithoutStart(Change first) {
        Call put = Call.put(
                Call.job(first.name(), ""),
                StartFields.without(first.wanted().orElseThrow().source()));
        return first.at(JobVersion.of(api.ask(guarded(put, first))));
    }

    private void start(Change first, Consumer<String> warnings) {
        if (isStopped(first)) {
            failures++;
            failed.accept(where(first)
                    + ": has no schedule or hook yet and takes no tasks, since another step failed; apply again");
        } else {
            attempt(first, () -> apply(first, warnings));
        }
    }

    /** @return how many deletions were skipped */
    private int delete(List<Change> changes, Consumer<String> warnings) {
        int leftOut = 0;
        for (Change change : changes) {
            if (change.kind() == Change.Kind.DELETE && failures > 0) {
                leftOut++;
            } else if (change.kind() == Change.Kind.DELETE) {
                attempt(change, () -> apply(change, warnings));
            }
        }
        if (leftOut > 0) {
            failed.accept(leftOut + " jobs were not deleted, since another change failed");
        }
        return leftOut;
    }

    private void attempt(Change change, Runnable request) {
        try {
            request.run();
        } catch (ApiException e) {
            if (e.status() == 0) {
                throw e; // no answer: the next change would fail too
            }
            failures++;
            change.pipeline().ifPresent(failedPipelines::add);
            failed.accept(where(change) + ": " + why(e));
        }
    }

    /**
     * Saves a calendar, unless it is unchanged.
     *
     * @return whether that succeeded
     */
    public boolean apply(CalendarChange change) {
        if (change.kind() == Change.Kind.KEEP) {
            return true;
        }
        Call put =
                Call.put(CalendarPlanner.path(change.source()), change.source().body());
        try {
            api.ask(change.etag().map(etag -> put.with("If-Match", etag)).orElse(put.with("If-None-Match", "*")));
            return true;
        } catch (ApiException e) {
            failed.accept(change.source().fault(new Problem("", why(e))).toString());
            return false;
        }
    }

    /**
     * Saves a pool, unless it is unchanged.
     *
     * @return whether that succeeded
     */
    public boolean apply(PoolChange change, Consumer<String> warnings) {
        try {
            if (change.kind() != Change.Kind.KEEP) {
                api.ask(change.call()).warnings().forEach(warnings);
            }
            return true;
        } catch (ApiException e) {
            failed.accept(change.source().fault(why(e)).toString());
            return false;
        }
    }

    private void apply(Change change, Consumer<String> warnings) {
        String path = Call.job(change.name(), "");
        switch (change.kind()) {
            case CREATE, UPDATE -> save(guarded(Call.put(path, json(change)), change), change, warnings);
            case DELETE ->
                api.ask(guarded(Call.delete(path), change)).warnings().forEach(warnings);
            case KEEP -> {} // nothing to send
        }
        done.accept(change);
    }

    private void save(Call put, Change change, Consumer<String> warnings) {
        List<String> known = change.wanted().orElseThrow().warnings();
        api.ask(put).warnings().stream()
                .filter(warning -> !known.contains(warning))
                .forEach(warning -> warnings.accept(where(change) + ": " + warning));
    }

    private static byte[] json(Change change) {
        return change.wanted().orElseThrow().source().json();
    }

    private static Call guarded(Call call, Change change) {
        return change.version()
                .map(version -> version.guard(call))
                .orElse(change.kind() == Change.Kind.CREATE ? call.with("If-None-Match", "*") : call);
    }

    static String where(Change change) {
        return change.wanted()
                .map(Checked::source)
                .map(JobSource::place)
                .map(place -> place + ": job " + change.name())
                .orElse("job " + change.name());
    }

    private static String why(ApiException e) {
        return e.type().equals("version-mismatch")
                ? "somebody else changed it meanwhile, so it was left unchanged; apply again"
                : e.getMessage();
    }
}
