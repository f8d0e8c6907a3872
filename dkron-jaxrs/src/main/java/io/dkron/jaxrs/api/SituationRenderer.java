package io.dkron.jaxrs.api;

import io.dkron.core.chain.StepReason;
import io.dkron.core.job.Job;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.JobQuery;
import io.dkron.server.situation.Reason;
import io.dkron.server.situation.SituationReader;
import io.dkron.server.situation.SituationService;
import io.dkron.server.situation.SituationState;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds situations to the list of jobs and to the overview, if the request has {@code ?explain}. For one request. */
final class SituationRenderer {
    private static final byte[] FIELD = ",\"situation\":".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_HELD = 20;
    private static final List<SituationState> HELD = List.of(
            SituationState.NOT_REACHED,
            SituationState.QUEUED,
            SituationState.WAITING,
            SituationState.RETRYING,
            SituationState.SUSPENDED);

    private final boolean wanted;
    private final Optional<SituationReader> reader;

    SituationRenderer(Call call, SituationService situations) {
        wanted = call.query().flag("explain");
        reader = wanted || call.query().value("situation").isPresent()
                ? Optional.of(situations.reader(call.caller()))
                : Optional.empty();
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
        if (!wanted) {
            return json;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(2 * json.length);
        out.write(json, 0, json.length - 1);
        out.writeBytes(FIELD);
        out.writeBytes(Rendered.json(reader.orElseThrow().of(job)::write));
        out.write('}');
        return out.toByteArray();
    }

    /** Writes into an open object. */
    JsonOut write(JsonOut json, Job job) {
        if (wanted) {
            reader.orElseThrow().of(job).write(json.name("situation"));
        }
        return json;
    }

    /** Writes the counts and the held jobs into the overview. */
    void writeSummary(JsonOut json, List<Job> jobs) {
        if (!wanted) {
            return;
        }
        Map<SituationState, Integer> counts = new EnumMap<>(SituationState.class);
        Map<Integer, List<Job>> held = new TreeMap<>();
        for (Job job : jobs) {
            List<Reason> reasons = reader.orElseThrow().reasons(job);
            reasons.stream().map(Reason::state).distinct().forEach(state -> counts.merge(state, 1, Integer::sum));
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

    /** Waiting for parents is the normal course of a pipeline. */
    private static boolean holdsBack(Reason reason) {
        return HELD.contains(reason.state())
                && !Set.of(StepReason.PARENTS, StepReason.LATER_INSTANT).contains(reason.code());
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
