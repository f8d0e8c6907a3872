package io.dkron.core.execution;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Where a run stands in its schedule and its chain run. It is fixed when the run is accepted.
 *
 * @param previous the scheduled instant before its own
 * @param parents the state of each direct parent by name, and with {@code on_failure} of each failed step; empty if no parent started the run
 * @param deadline when its {@code chain_timeout} passes
 * @param task the task that its chain run works for
 * @param workspace it is set when the run starts, since only then is its place known
 * @param items the list of a step with {@code for_each}, as its parent wrote it
 * @param itemSource for such a step, a digest of its parents' runs; for an item, the {@link ItemSummary#origin} of its step
 */
public record ChainContext(
        Optional<Instant> previous,
        SortedMap<String, String> parents,
        Optional<Instant> deadline,
        Optional<TaskInput> task,
        Optional<Workspace> workspace,
        Optional<String> items,
        String itemSource) {
    public static final ChainContext NONE = new ChainContext(
            Optional.empty(),
            Collections.emptySortedMap(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "");

    /** The leader stops a run at its deadline. Its node or worker does so this much later, in case no leader can. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(10);

    public ChainContext {
        parents = SortedMaps.copyOf(parents);
    }

    public ChainContext withPrevious(Optional<Instant> value) {
        return new ChainContext(value, parents, deadline, task, workspace, items, itemSource);
    }

    public ChainContext withParents(SortedMap<String, String> value) {
        return new ChainContext(previous, value, deadline, task, workspace, items, itemSource);
    }

    public ChainContext withDeadline(Optional<Instant> value) {
        return new ChainContext(previous, parents, value, task, workspace, items, itemSource);
    }

    public ChainContext withTask(Optional<TaskInput> value) {
        return new ChainContext(previous, parents, deadline, value, workspace, items, itemSource);
    }

    public ChainContext withWorkspace(Workspace value) {
        return new ChainContext(previous, parents, deadline, task, Optional.of(value), items, itemSource);
    }

    public ChainContext withItems(Optional<String> value) {
        return new ChainContext(previous, parents, deadline, task, workspace, value, itemSource);
    }

    public ChainContext withItemSource(String value) {
        return new ChainContext(previous, parents, deadline, task, workspace, items, value);
    }

    /** The jobs among {@link #parents} whose failure is not tolerated. */
    public List<String> failedSteps() {
        return parents.keySet().stream()
                .filter(job -> parents.get(job).equals("failed"))
                .toList();
    }

    public boolean hasExpired(Instant now) {
        return deadline.isPresent() && !now.isBefore(deadline.get());
    }

    /** After what time a node or worker stops an attempt that starts now; empty for no limit. */
    public Optional<Duration> timeLimit(JobDefinition job, Instant now) {
        Optional<Duration> timeout =
                GoDuration.parse(job.timeout()).filter(limit -> limit.compareTo(Duration.ZERO) > 0);
        Optional<Duration> left = deadline.map(end -> DEADLINE_MARGIN.plusSeconds(
                Math.max(0, Duration.between(now, end).toSeconds())));
        return Stream.concat(timeout.stream(), left.stream()).min(Duration::compareTo);
    }

    @Override
    public String toString() {
        return "ChainContext[previous=" + previous + ", deadline=" + deadline + "]";
    }

    /** Writes its fields into an open object. */
    void write(JsonOut json) {
        previous.ifPresent(at -> json.time("previous", at));
        if (!parents.isEmpty()) {
            json.name("parents").map(parents);
        }
        deadline.ifPresent(at -> json.time("deadline", at));
        task.ifPresent(its -> its.write(json, "chain_task"));
        workspace.ifPresent(its -> json.name("workspace")
                .startObject()
                .text("id", its.id())
                .text("place", its.place())
                .bool("new", its.isNew())
                .endObject());
        items.ifPresent(list -> json.text("items", list));
        if (!itemSource.isEmpty()) {
            json.text("item_source", itemSource);
        }
    }

    static ChainContext read(JsonFields in) {
        return new ChainContext(
                in.time("previous"),
                in.texts("parents"),
                in.time("deadline"),
                TaskInput.read(in, "chain_task"),
                in.object("workspace")
                        .map(its -> new Workspace(
                                Json.text(its, "id"), Json.text(its, "place"), Boolean.TRUE.equals(its.get("new")))),
                in.raw("items").map(Object::toString),
                in.text("item_source", ""));
    }
}
