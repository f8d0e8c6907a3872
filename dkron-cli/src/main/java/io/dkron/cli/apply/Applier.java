package io.dkron.cli.apply;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.file.JobSource;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.function.Consumer;

/** Makes the planned changes, each only if its job has not changed since the comparison. */
public final class Applier {
    private final ApiClient api;
    private final Consumer<Change> done;
    private final Consumer<String> failed;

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
     * Makes all changes, even if some fail. After a failure nothing is deleted.
     *
     * @param warnings gets those that the check could not give, since other jobs were not stored yet
     * @return how many changes failed or were skipped
     */
    public int apply(List<Change> changes, Consumer<String> warnings) {
        int failures = 0;
        int leftOut = 0;
        for (Change change : changes) {
            if (change.kind() == Change.Kind.DELETE && failures > 0) {
                leftOut++;
                continue;
            }
            try {
                apply(change, warnings);
                done.accept(change);
            } catch (ApiException e) {
                if (e.status() == 0) {
                    throw e; // no answer: the next change would fail too
                }
                failures++;
                failed.accept(where(change) + ": " + why(e));
            }
        }
        if (leftOut > 0) {
            failed.accept(leftOut + " jobs were not deleted, since another change failed");
        }
        return failures + leftOut;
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
            case CREATE -> save(Call.put(path, json(change)).with("If-None-Match", "*"), change, warnings);
            case UPDATE -> save(guarded(Call.put(path, json(change)), change), change, warnings);
            case DELETE ->
                api.ask(guarded(Call.delete(path), change)).warnings().forEach(warnings);
            case KEEP -> {} // nothing to send
        }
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
        return change.etag().map(etag -> call.with("If-Match", etag)).orElse(call);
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
