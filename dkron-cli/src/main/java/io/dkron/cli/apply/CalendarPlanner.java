package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.file.CalendarSource;
import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lets the server check the calendars in files, and compares them with its own. Changes nothing. Stateless. */
public final class CalendarPlanner {
    private static final Set<String> REFUSALS = Set.of("invalid-calendar", "too-large", "needs-upgrade");
    private static final Set<Integer> NO_SUCH_ROUTE = Set.of(404, 405);

    private CalendarPlanner() {}

    /** @throws JobFileException with all errors of all calendars */
    public static List<CalendarChange> plan(ApiClient api, List<CalendarSource> calendars) {
        List<CalendarChange> changes = new ArrayList<>();
        List<Fault> faults = new ArrayList<>();
        for (CalendarSource calendar : calendars) {
            try {
                changes.add(plan(api, calendar));
            } catch (ApiException e) {
                problems(e).forEach(problem -> faults.add(calendar.fault(problem)));
            }
        }
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
        return changes;
    }

    private static CalendarChange plan(ApiClient api, CalendarSource calendar) {
        Map<String, Object> checked = api.ask(Call.post(path(calendar) + "/validate", calendar.body()))
                .object();
        Optional<Answer> stored = stored(api, calendar);
        Optional<String> etag = stored.flatMap(answer -> answer.header("ETag"));
        // Equal fields are not enough: a newer server may know other dates for the same holidays.
        Change.Kind kind = stored.isEmpty()
                ? Change.Kind.CREATE
                : etag.equals(Optional.of(Fields.text(checked, "etag"))) ? Change.Kind.KEEP : Change.Kind.UPDATE;
        return new CalendarChange(
                calendar,
                kind,
                Fields.object(checked, "calendar"),
                stored.map(Answer::object).orElse(Map.of()),
                etag,
                Fields.strings(checked, "warnings"));
    }

    private static Optional<Answer> stored(ApiClient api, CalendarSource calendar) {
        try {
            return Optional.of(api.ask(Call.get(path(calendar))));
        } catch (ApiException e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static List<Problem> problems(ApiException e) {
        if (NO_SUCH_ROUTE.contains(e.status())) {
            return List.of(new Problem("", "the server cannot check it; check the name"));
        }
        if (!REFUSALS.contains(e.type())) {
            throw e;
        }
        return e.problems().isEmpty() ? List.of(new Problem("", e.detail())) : e.problems();
    }

    static String path(CalendarSource calendar) {
        return "/v1/calendars/" + Call.encoded(calendar.name());
    }
}
