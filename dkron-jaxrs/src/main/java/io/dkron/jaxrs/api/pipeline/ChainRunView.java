package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.chain.BlockerRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.core.time.Nanos;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.server.service.model.CatalogJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A chain run as one caller sees it: without hidden jobs, and with the jobs that it has not come to yet. */
final class ChainRunView {
    private final ChainRun run;
    private final Function<JobName, Optional<CatalogJob>> jobs;
    private final JobVisibility sight;
    private final List<ChainStep> stored;
    private final ChainRunExplainer explainer;
    private final Map<JobName, ChainStep> all = new TreeMap<>();
    private final Map<JobName, ChainStep> visible = new TreeMap<>();

    ChainRunView(
            ChainRun run,
            List<ChainStep> stored,
            Function<JobName, Optional<CatalogJob>> jobs,
            JobVisibility sight,
            ChainRunExplainer explainer) {
        this.stored = stored;
        this.explainer = explainer;
        this.run = run;
        this.jobs = jobs;
        this.sight = sight;
        stored.forEach(step -> all.put(step.job(), step));
        List<JobName> open = stored.stream()
                .filter(step -> run.finishedAt().isEmpty() && (!step.state().ended() || step.followersDue()))
                .map(ChainStep::job)
                .toList();
        Lineage.reachable(
                        open,
                        name -> jobs.apply(name).map(CatalogJob::dependents).orElse(List.of()))
                .stream()
                .flatMap(name -> jobs.apply(name).stream())
                .map(CatalogJob::job)
                .forEach(job -> all.putIfAbsent(job.name(), ChainStep.of(job, StepState.WAITING, StepReason.NONE)));
        all.values().stream().filter(this::isVisible).forEach(step -> visible.put(step.job(), step));
    }

    /** The grants for a deleted job are unknown, and a new job of its name may belong to another team. */
    private boolean isVisible(ChainStep step) {
        return sight.all()
                || jobs.apply(step.job())
                        .map(CatalogJob::job)
                        .filter(job -> job.state().uid().equals(step.uid()) && sight.has(job))
                        .isPresent();
    }

    ChainRun run() {
        return run;
    }

    /** The jobs that this caller's resume would start; empty if it should not be offered. */
    List<JobName> restarts() {
        return state() == ChainRun.State.SUCCESS ? List.of() : explainer.restarts(run, stored);
    }

    boolean resumeReaches(ChainStep step) {
        return !restarts().isEmpty() && explainer.resumeReaches(run, all, step);
    }

    /** A step whose retry was cancelled has failed as far as its job is concerned. */
    StepState resultOf(ChainStep step) {
        return explainer.failedBeforeCancel(step) ? StepState.FAILED : step.state();
    }

    boolean isNotNeeded(ChainStep step) {
        return new BlockerRule(all).isNotNeeded(step);
    }

    boolean isBlockedElsewhere(ChainStep step) {
        return new BlockerRule(all).isBlockedElsewhere(step);
    }

    private boolean isRepeated() {
        return state() != ChainRun.State.SUCCESS && explainer.isRepeated(run, stored);
    }

    Optional<String> duplicateWork() {
        return explainer.duplicateWork(run, stored);
    }

    /** Unlike {@link #restarts}, also for a resume that is not offered. */
    List<JobName> plannedRestarts() {
        return explainer.plannedRestarts(run, stored);
    }

    List<String> resumeWarnings(Optional<JobName> from) {
        return Stream.concat(
                        isRepeated()
                                ? Stream.of(
                                        "a later run has taken up the same instant; if that one succeeded, this repeats its work")
                                : Stream.empty(),
                        overwriteWarning(from))
                .toList();
    }

    /** The steps of a root with {@code overlap_scope} are likely to share files, which its later runs have overwritten. */
    private Stream<String> overwriteWarning(Optional<JobName> from) {
        return Stream.ofNullable(visible.get(run.root()))
                .filter(step -> step.state() == StepState.SUCCESS && !from.equals(Optional.of(run.root())))
                .flatMap(step -> step.run().stream())
                .filter(own -> jobs.apply(run.root())
                        .map(CatalogJob::job)
                        .filter(root -> root.definition().isSet(JobFields.OVERLAP_SCOPE)
                                && Nanos.instant(root.state().lastNumber())
                                        .isAfter(own.finishedAt().orElse(own.startedAt())))
                        .isPresent())
                .map(own -> run.root()
                        + " has run again since this chain run; if later jobs read files that it overwrites, resume from "
                        + run.root());
    }

    /** Each after its parents. */
    Stream<ChainStep> visibleSteps() {
        return Lineage.reachable(
                        visible.keySet(),
                        name -> parents(visible.get(name)).stream()
                                .filter(visible::containsKey)
                                .toList())
                .stream()
                .map(visible::get);
    }

    /** Why a step ended as it did; empty if its executions tell that. */
    Optional<String> endMessage(ChainStep step) {
        List<JobName> parents =
                step.reason().parents().stream().filter(this::mayName).toList();
        return message(step, step.state(), step.reason(), names(parents));
    }

    boolean isEmpty() {
        return visible.isEmpty();
    }

    boolean includes(Job job) {
        ChainStep step = visible.get(job.name());
        return step != null && step.uid().equals(job.state().uid());
    }

    Optional<ChainStep> step(JobName job) {
        return Optional.ofNullable(visible.get(job));
    }

    /** Writes the executions and items of one step, and the results that they got from visible parents. */
    void writeExecutions(JsonOut json, List<Execution> executions, ItemsView items) {
        json.startObject();
        // An edit may have changed which parent has the list, so each of them must be visible.
        items.rows(executions, parents(items.step()).stream().allMatch(this::mayName))
                .ifPresent(rows -> json.name("items").value(rows));
        json.name("executions").startArray();
        executions.forEach(each -> ExecutionJson.write(json, each, Profile.V4, ExecutionJson.View.SINGLE, 0));
        json.endArray().name("inputs").startObject();
        executions.stream()
                .limit(1)
                .flatMap(first -> first.input().upstream().entrySet().stream())
                .filter(result -> mayName(new JobName(result.getKey())))
                .forEach(result -> json.name(result.getKey()).map(result.getValue()));
        json.endObject().endObject();
    }

    /**
     * That of the visible steps, and of those whose head is visible, since its status tells their result anyway. But it is never a
     * success that is none.
     */
    ChainRun.State state() {
        if (run.finishedAt().isEmpty() || sight.all()) {
            return run.state();
        }
        ChainRun.State seen = ChainRun.State.of(all.values().stream()
                .filter(step -> visible.containsKey(step.job()) || hasVisibleHead(step))
                .toList());
        return seen == ChainRun.State.SUCCESS && run.state() != seen ? ChainRun.State.INCOMPLETE : seen;
    }

    private boolean hasVisibleHead(ChainStep step) {
        return jobs.apply(step.job())
                .flatMap(found -> PipelineHead.nameOf(found.job().definition()))
                .filter(head -> visible.containsKey(head) && isHead(head))
                .isPresent();
    }

    /** Whether the visible steps alone do not account for the state. */
    private boolean hasHiddenUndone() {
        return run.finishedAt().isPresent()
                && visible.size() < all.size()
                && state() != ChainRun.State.of(visible.values());
    }

    private boolean isHead(JobName job) {
        return jobs.apply(job)
                .filter(found -> found.job().definition().isHead())
                .isPresent();
    }

    void write(JsonOut json, StepWaits waits) {
        json.startObject().text("id", run.id()).text("state", state().text());
        if (hasHiddenUndone()) {
            json.bool("hidden_undone", true);
        }
        if (visible.containsKey(run.root())) {
            json.text("root", run.root().value())
                    .text("trigger", run.origin().trigger().text());
            run.backfill().ifPresent(id -> json.text("backfill", id));
            run.origin().task().ifPresent(task -> json.text("task", task.key()));
        }
        visibleSteps().findFirst().flatMap(ChainStep::unit).ifPresent(unit -> json.text("timezone", unit.timezone()));
        json.time("at", run.at())
                .time("started_at", run.startedAt())
                .timeOrNull("finished_at", run.finishedAt())
                .number("resumes", run.resumes())
                .bool("repeated", isRepeated())
                .name("restarts")
                .startArray();
        restarts().forEach(job -> json.text(job.value()));
        json.endArray();
        if (state() != ChainRun.State.SUCCESS) {
            explainer
                    .changedDay(run, visible.values())
                    .ifPresent(day -> json.name("changed").value(ChangedDayJson.of(day, explainer.advisor())));
        }
        json.name("jobs").startArray();
        visibleSteps().forEach(step -> write(json, step, waits));
        json.endArray().endObject();
    }

    private static List<JobName> parents(ChainStep step) {
        return step.needs().stream().map(Need::job).toList();
    }

    private void write(JsonOut json, ChainStep step, StepWaits waits) {
        StepState state = step.state() == StepState.READY ? StepState.QUEUED : step.state();
        StepReason reason = state == StepState.WAITING && !step.isHeld()
                ? new StepReason(StepReason.PARENTS, awaited(step))
                : step.reason();
        List<JobName> parents = reason.parents().stream().filter(this::mayName).toList();
        json.startObject().text("name", step.job().value()).text("state", state.text());
        ChainResource.needs(json, withConditions(step), this::mayName);
        if (isNotNeeded(step)) {
            json.bool("needed", false);
        }
        if (step.status().isTolerated()) {
            json.bool("tolerated", true);
        }
        if (waits.lost(run, step).isPresent()) {
            json.text("reason", StepReason.LOST);
        } else if (state == StepState.SUCCESS && isHead(step.job())) {
            json.text("reason", VerdictJson.STARTED);
        } else if (!reason.code().isEmpty()) {
            json.text("reason", reason.code());
        }
        if (!reason.parents().isEmpty()) {
            json.name(reason.code().equals(StepReason.PARENTS) ? "waits_for" : "blocked_by")
                    .startArray();
            parents.forEach(parent -> json.text(parent.value()));
            json.endArray();
        }
        waits.message(run, step)
                .or(() -> Optional.of("it failed, and was then cancelled")
                        .filter(any -> explainer.failedBeforeCancel(step)))
                .or(() -> message(step, state, reason, names(parents)))
                .ifPresent(text -> json.text("message", text));
        explainer
                .parentToRepeat(step)
                .filter(parent -> !run.isForTask() && mayName(parent))
                .ifPresent(parent -> json.text("resume_from", parent.value()));
        ItemsView.counts(step.status(), waits.items(step))
                .ifPresent(items -> json.name("items").value(items));
        step.workspace()
                .filter(place -> run.state() != ChainRun.State.SUCCESS) // a success deletes it
                .ifPresent(place -> json.text("workspace", place));
        step.run()
                .ifPresent(own -> json.number("group", own.group())
                        .time("started_at", own.startedAt())
                        .timeOrNull("finished_at", own.finishedAt()));
        json.endObject();
    }

    /** A step keeps only {@code on}, so the rest is shown as it is today. */
    private List<Need> withConditions(ChainStep step) {
        return jobs.apply(step.job())
                .map(CatalogJob::job)
                .filter(job -> job.state().uid().equals(step.uid())
                        && Set.copyOf(ChainStep.needsOf(job)).equals(Set.copyOf(step.needs())))
                .map(job -> job.definition().needs())
                .orElse(step.needs());
    }

    private boolean mayName(JobName job) {
        return all.containsKey(job) ? visible.containsKey(job) : sight.has(job);
    }

    /** The stored reason of a waiting step dates from the end of its first parent. */
    private List<JobName> awaited(ChainStep step) {
        return parents(step).stream()
                .filter(parent ->
                        all.containsKey(parent) && !all.get(parent).state().ended())
                .toList();
    }

    private static String names(List<JobName> jobs) {
        return jobs.isEmpty()
                ? "another job"
                : jobs.stream().map(JobName::value).collect(Collectors.joining(", "));
    }

    private Optional<String> message(ChainStep step, StepState state, StepReason reason, String parents) {
        if (step.status().isTolerated()) {
            return Optional.of(StepReason.of(StepReason.TOLERATED).describe(parents)
                    + explainer.listProblem(step).map(": "::concat).orElse(""));
        } else if (state == StepState.QUEUED) {
            return Optional.of("waits in the queue");
        } else if (state == StepState.UNKNOWN) {
            return Optional.of("its outcome was not recorded here; see the job's history");
        } else if (state == StepState.DEFERRED && reason.code().equals(StepReason.PARENTS)) {
            return Optional.of("waits for " + parents + ", and is decided in another chain run");
        }
        return Optional.of(reason.visibleTo(this::mayName).describe(parents))
                .filter(text -> !text.isEmpty())
                .or(() -> explainer.listProblem(step));
    }
}
