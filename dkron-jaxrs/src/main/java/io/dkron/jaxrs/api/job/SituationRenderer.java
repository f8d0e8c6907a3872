package io.dkron.jaxrs.api.job;

import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.situation.SituationReader;
import io.dkron.core.situation.SituationReason;
import io.dkron.core.situation.SituationState;
import io.dkron.core.situation.TaskExplainer;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.situation.SituationService;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds situations to the list of jobs and to the overview, if the request has {@code ?explain}. For one request. */
public final class SituationRenderer {
    private static final int MAX_HELD = 20;
    private static final List<SituationState> HELD = List.of(
            SituationState.NOT_REACHED,
            SituationState.QUEUED,
            SituationState.WAITING,
            SituationState.RETRYING,
            SituationState.SUSPENDED);

    private final boolean wanted;
    private final Optional<SituationReader> reader;

    public SituationRenderer(Call call, SituationService situations) {
        wanted = call.query().flag("explain");
        reader = wanted
                        || call.query().flag("fold")
                        || call.query().value("situation").isPresent()
                ? Optional.of(situations.reader(call.caller()))
                : Optional.empty();
    }

    /** Orders by what a situation shows. Each job's key is computed once, so that it cannot change during the sort. */
    Map<String, Comparator<Job>> orders(Call call) {
        Instant never =
                call.query().value("_order").filter("DESC"::equalsIgnoreCase).isPresent()
                        ? Instant.MIN
                        : Instant.MAX; // last
        return reader.map(its -> Map.of(
                        "situation", by(job -> its.reasons(job).get(0).state()),
                        "next_run", by(job -> its.nextStart(job).orElse(never))))
                .orElse(Map.of());
    }

    private static <K extends Comparable<K>> Comparator<Job> by(Function<Job, K> key) {
        Map<JobName, K> known = new HashMap<>();
        return Comparator.comparing(job -> known.computeIfAbsent(job.name(), any -> key.apply(job)));
    }

    /** Applies {@code ?situation=}. */
    JobQuery filter(JobQuery query, Parameters in) {
        return reader.flatMap(any -> in.choice(
                        "situation",
                        SituationState::named,
                        Stream.of(SituationState.values())
                                .map(SituationState::text)
                                .collect(Collectors.joining(", "))))
                .map(state -> query.visible(query.visible()
                        .orElse(job -> true)
                        .and(job -> reader.orElseThrow().reasons(job).stream()
                                .anyMatch(reason -> reason.state() == state))))
                .orElse(query);
    }

    /** @param json the job as a compact object, which is cached in that form */
    byte[] addTo(byte[] json, Job job) {
        return wanted
                ? withField(
                        withField(json, "uid", Json.write(job.state().uid())),
                        "situation",
                        Rendered.json(reader.orElseThrow().of(job)::write))
                : json;
    }

    /** For {@code ?fold}. */
    byte[] addPipelineTo(byte[] json, FoldedRow row) {
        Function<Job, SituationState> stateOf = job -> {
            SituationState state = reader.orElseThrow().reasons(job).get(0).state();
            boolean failed = state == SituationState.FAILED || state == SituationState.PARTIALLY_FAILED;
            return failed && isTolerated(job) ? SituationState.SUCCESS : state;
        };
        return row.isPipeline()
                ? withField(json, "pipeline", Rendered.json(out -> row.writeSummary(out, stateOf)))
                : json;
    }

    /** A tolerated failure is an outcome that leaves nothing undone. */
    private static boolean isTolerated(Job job) {
        JobState state = job.state();
        return job.definition().get(JobFields.ALLOW_FAILURE)
                && state.lastOutcome()
                        .filter(last -> state.lastUndone().map(last::isAfter).orElse(true))
                        .isPresent();
    }

    private static byte[] withField(byte[] json, String name, byte[] value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(2 * json.length);
        out.write(json, 0, json.length - 1);
        out.writeBytes((",\"" + name + "\":").getBytes(StandardCharsets.UTF_8));
        out.writeBytes(value);
        out.write('}');
        return out.toByteArray();
    }

    /** Writes into an open object. */
    public JsonOut write(JsonOut json, Job job) {
        if (wanted) {
            reader.orElseThrow().of(job).write(json.name("situation"));
        }
        return json;
    }

    /** Writes the counts and the held jobs into the overview. */
    public void writeSummary(JsonOut json, List<Job> jobs) {
        if (!wanted) {
            return;
        }
        Map<SituationState, Integer> counts = new EnumMap<>(SituationState.class);
        Map<Integer, List<Job>> held = new TreeMap<>();
        for (Job job : jobs) {
            List<SituationReason> reasons = reader.orElseThrow().reasons(job);
            reasons.stream()
                    .map(SituationReason::state)
                    .distinct()
                    .forEach(state -> counts.merge(state, 1, Integer::sum));
            reasons.stream()
                    .filter(SituationRenderer::holdsBack)
                    .map(reason -> HELD.indexOf(reason.state()))
                    .min(Comparator.naturalOrder())
                    .ifPresent(rank ->
                            held.computeIfAbsent(rank, any -> new ArrayList<>()).add(job));
        }
        json.name("situations").startObject();
        counts.forEach((state, count) -> json.number(state.text(), count.longValue()));
        json.endObject()
                .number(
                        "queued",
                        jobs.stream().mapToLong(reader.orElseThrow()::queued).sum());
        writeHeld(json.name("held"), held.values());
    }

    /** Waiting for parents is the normal course of a pipeline, and so is a backlog for a job that limits its tasks. */
    private static boolean holdsBack(SituationReason reason) {
        return HELD.contains(reason.state())
                && !Set.of(StepReason.PARENTS, StepReason.LATER_INSTANT).contains(reason.code())
                && !TaskExplainer.THROTTLED.contains(reason.code());
    }

    /** Each state gets its share, or the steps of one broken pipeline would push out every queued job. */
    private void writeHeld(JsonOut json, Collection<List<Job>> byState) {
        int total = byState.stream().mapToInt(List::size).sum();
        json.startObject().number("total", total).name("jobs").startArray();
        byState.stream()
                .flatMap(jobs -> jobs.stream().limit(total <= MAX_HELD ? total : MAX_HELD / byState.size()))
                .forEach(job -> write(
                                json.startObject()
                                        .text("name", job.name().value())
                                        .text("displayname", job.definition().displayName())
                                        .text("owner", job.definition().owner()),
                                job)
                        .endObject());
        json.endArray().endObject();
    }
}
