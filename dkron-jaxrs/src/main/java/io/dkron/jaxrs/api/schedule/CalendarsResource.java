package io.dkron.jaxrs.api.schedule;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.schedule.WorkCalendar;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.ReadOnly;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.calendar.CalendarReader;
import io.dkron.server.calendar.HolidayChanges;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Calendars that jobs refer to. */
@Path("v1/calendars")
@ApplicationScoped
public class CalendarsResource {
    private static final int MOST_WARNED = 5;

    @Inject
    private RecordService records;

    @Inject
    private JobService jobs;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Map<String, List<String>> users = users(call);
        Collection<WorkCalendar> calendars = records.all(StoredKinds.CALENDARS).values();
        Response.ResponseBuilder answer = call.ok(Json.write(
                calendars.stream().map(calendar -> shown(calendar, users)).toList()));
        List<String> outdated = calendars.stream()
                .filter(calendar -> holidayChanges(calendar).isPresent())
                .map(WorkCalendar::name)
                .toList();
        if (!outdated.isEmpty()) {
            Headers.warn(
                    answer,
                    List.of("saving these calendars again changes their holidays; get one to see how: "
                            + String.join(", ", outdated)));
        }
        return answer.build();
    }

    @GET
    @Path("{name}")
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("name") String name) {
        Call call = Call.of(http);
        int year = requestedYear(call);
        Map<String, List<String>> users = users(call);
        WorkCalendar calendar = found(name);
        Map<String, Object> shown = shown(calendar, users);
        if (year > 0) {
            shown.put("year", yearFrom(LocalDate.of(year, 1, 1), calendar));
        }
        Response.ResponseBuilder answer = call.ok(Json.write(shown))
                .header("ETag", Headers.etag(calendar.revision()))
                .header("Cache-Control", "no-cache");
        Headers.warn(answer, holidayChanges(calendar).stream().toList());
        if (year > 0
                && calendar.holidays().isPresent()
                && (year < WorkCalendar.FIRST_HOLIDAY_YEAR || year > WorkCalendar.LAST_HOLIDAY_YEAR)) {
            Headers.warn(
                    answer,
                    List.of("holidays are listed from " + WorkCalendar.FIRST_HOLIDAY_YEAR + " to "
                            + WorkCalendar.LAST_HOLIDAY_YEAR));
        }
        return answer.build();
    }

    @PUT
    @Path("{name}")
    @Needs(Role.EDIT)
    public CompletionStage<Response> set(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        List<String> warnings = new ArrayList<>();
        WorkCalendar calendar = read(name, body, warnings);
        int status = records.all(StoredKinds.CALENDARS).containsKey(name) ? 200 : 201;
        return change(call, name, Optional.of(calendar), () -> {
            Response.ResponseBuilder answer = call.answer(status, Json.write(calendar.fields()))
                    .header("ETag", Headers.etag(calendar.revision()));
            warnings.addAll(idleOnWorkDays(call, calendar));
            Headers.warn(answer, warnings);
            return answer.build();
        });
    }

    /** Reads a calendar as a save would, but stores nothing. */
    @POST
    @Path("{name}/validate")
    @Needs(Role.READ)
    @AcceptsDryRun
    @ReadOnly
    public CompletionStage<Response> validate(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        int year = requestedYear(call);
        List<String> warnings = new ArrayList<>();
        WorkCalendar calendar = read(name, body, warnings);
        Map<String, Object> checked = new TreeMap<>(
                Map.of("calendar", calendar.fields(), "etag", Headers.etag(calendar.revision()), "warnings", warnings));
        if (year > 0) {
            checked.put("year", yearFrom(LocalDate.of(year, 1, 1), calendar));
        }
        Response.ResponseBuilder valid = call.ok(Json.write(checked));
        if (!call.query().flag("as_save")) {
            return CompletableFuture.completedStage(valid.build());
        }
        RecordChange<WorkCalendar> change = RecordChange.of(StoredKinds.CALENDARS, name, Optional.of(calendar));
        return Failures.answered(
                call,
                records.check(Headers.repeatable(call), change)
                        .thenApply(outcome -> outcome.done() ? valid.build() : OutcomeMapper.of(call, outcome)));
    }

    @DELETE
    @Path("{name}")
    @Needs(Role.EDIT)
    public CompletionStage<Response> delete(@Context HttpServletRequest http, @PathParam("name") String name) {
        return change(
                Call.of(http),
                found(name).name(),
                Optional.empty(),
                () -> Response.noContent().build());
    }

    /** The year whose days the response lists; 0 for none. */
    private static int requestedYear(Call call) {
        Parameters in = new Parameters(call.query());
        int year = in.number("year", 1970, 9998, 0);
        in.check();
        return year;
    }

    private WorkCalendar read(String name, InputStream body, List<String> warnings) {
        byte[] bytes = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        CalendarReader.Result read;
        try {
            read = CalendarReader.read(name, bytes, today);
        } catch (InvalidInputException e) {
            throw ApiProblem.fields(ProblemType.INVALID_CALENDAR, e.problems());
        }
        WorkCalendar calendar = read.calendar();
        records.find(StoredKinds.CALENDARS, name)
                .filter(stored -> stored.holidays().equals(calendar.holidays()))
                .flatMap(CalendarsResource::holidayChanges)
                .ifPresent(warnings::add);
        warnings.addAll(read.warnings());
        Map<String, String> year = yearFrom(today, calendar);
        if (year.isEmpty()) {
            warnings.add("the calendar lists no day in the coming year");
        } else if (Collections.frequency(year.values(), "whole")
                == ChronoUnit.DAYS.between(today, today.plusYears(1))) {
            warnings.add("the calendar leaves no free day in the coming year");
        }
        return calendar;
    }

    private static Optional<String> holidayChanges(WorkCalendar stored) {
        return HolidayChanges.warning(stored, LocalDate.now(ZoneId.systemDefault()));
    }

    private CompletionStage<Response> change(
            Call call, String name, Optional<WorkCalendar> calendar, Supplier<Response> done) {
        OptionalLong current = records.find(StoredKinds.CALENDARS, name).stream()
                .mapToLong(WorkCalendar::revision)
                .findFirst();
        RecordChange<WorkCalendar> change =
                Headers.condition(call, current, false).on(RecordChange.of(StoredKinds.CALENDARS, name, calendar));
        return Failures.answered(
                call,
                records.change(Headers.repeatable(call), change)
                        .thenApply(outcome -> outcome.done() ? done.get() : OutcomeMapper.of(call, outcome)));
    }

    private List<String> idleOnWorkDays(Call call, WorkCalendar calendar) {
        return visible(call)
                .filter(job -> !calendar.work().isEmpty()
                        && job.definition().days().calendars().contains(calendar.name()))
                .flatMap(job -> Firings.idleWorkDay(job, records.all(StoredKinds.CALENDARS))
                        .map(doubt -> "job " + job.name() + ": " + doubt)
                        .stream())
                .limit(MOST_WARNED)
                .toList();
    }

    private WorkCalendar found(String name) {
        return records.find(StoredKinds.CALENDARS, name)
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "There is no calendar " + name + "."));
    }

    private Stream<Job> visible(Call call) {
        return jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job);
    }

    private Map<String, List<String>> users(Call call) {
        Map<String, List<String>> users = new HashMap<>();
        visible(call)
                .forEach(job -> job.definition()
                        .days()
                        .calendars()
                        .forEach(name -> users.computeIfAbsent(name, any -> new ArrayList<>())
                                .add(job.name().value())));
        return users;
    }

    private static Map<String, Object> shown(WorkCalendar calendar, Map<String, List<String>> users) {
        Map<String, Object> fields = calendar.fields();
        fields.put("used_by", users.getOrDefault(calendar.name(), List.of()));
        return fields;
    }

    private static Map<String, String> yearFrom(LocalDate first, WorkCalendar calendar) {
        Map<String, String> days = new TreeMap<>();
        first.datesUntil(first.plusYears(1))
                .forEach(day -> days.put(
                        day.toString(),
                        calendar.on(day, ZoneId.systemDefault()).name().toLowerCase(Locale.ROOT)));
        days.values().removeIf("none"::equals);
        return days;
    }
}
