package io.dkron.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExecutionSearchTest {
    private static final Instant BEGIN = Instant.parse("2026-03-01T00:00:00Z");
    private static final Duration PITCH = Duration.ofMinutes(10);
    private static final ExecutionFilter ANY =
            new ExecutionFilter(Optional.empty(), Optional.empty(), Set.of(), Optional.empty(), Optional.empty());

    private final List<Job> jobs = new ArrayList<>();
    private final Map<JobName, List<Execution>> stored = new HashMap<>();
    private final Set<JobName> backfilled = new HashSet<>();
    private final Random random = new Random(1);
    private int reads;

    private List<Execution> read(JobName job, long from) {
        reads++;
        return stored.get(job).stream()
                .filter(each -> each.id().number() >= from)
                .toList();
    }

    /** A job whose runs fail, are retried, outlast many others, or never end. */
    private void addJob(int groups) {
        JobName name = new JobName("job-" + jobs.size());
        List<Execution> all = new ArrayList<>();
        JobState.Builder state = JobState.created("uid", BEGIN).with();
        for (int i = 0; i < groups; i++) {
            Instant at = BEGIN.plus(PITCH.multipliedBy(i)).plusNanos(jobs.size());
            Instant end = at.plusSeconds(random.nextInt(30) == 0 ? 20_000 : 1 + random.nextInt(300));
            int fate = random.nextInt(40);
            ExecutionState result =
                    fate == 0 ? ExecutionState.RUNNING : fate < 5 ? ExecutionState.FAILED : ExecutionState.SUCCESS;
            if (fate > 36) {
                all.add(execution(name, at, at, at.plusMillis(100), ExecutionState.FAILED));
            }
            all.add(execution(name, at, fate > 36 ? at.plusMillis(500) : at, end, result));
            state.addRecent(
                    new RecentGroup(
                            Nanos.of(at),
                            at,
                            JobStatus.valueOf(result.name()),
                            result.ended() ? Duration.between(at, end) : Duration.ZERO),
                    20);
        }
        state.lastNumber(all.isEmpty() ? 0 : all.get(all.size() - 1).id().number())
                .successCount(ends(all, ExecutionState.SUCCESS).count())
                .errorCount(ends(all, ExecutionState.FAILED).count())
                .lastSuccess(ends(all, ExecutionState.SUCCESS).max(Instant::compareTo))
                .lastError(ends(all, ExecutionState.FAILED).max(Instant::compareTo))
                .live(all.stream()
                        .filter(each -> !each.state().ended())
                        .map(Execution::id)
                        .toList());
        stored.put(name, all);
        jobs.add(new Job(JobDefinition.named(name.value()).build(), state.build()));
    }

    /** Adds 30 runs before, between and after those of the newest job. They leave its last success and error alone. */
    private void addRunsForOldInstants(Trigger trigger) {
        Job job = jobs.remove(jobs.size() - 1);
        JobState.Builder state = job.state().with();
        for (int i = 0; i < 30; i++) {
            Instant at = BEGIN.plusSeconds(i * 1_300L - 1_307).plusNanos(jobs.size());
            ExecutionState result = i % 4 == 0 ? ExecutionState.FAILED : ExecutionState.SUCCESS;
            stored.get(job.name()).add(execution(job.name(), at, at, at, result, trigger));
            state.lastNumber(Math.max(job.state().lastNumber(), Nanos.of(at)));
            if (trigger == Trigger.MANUAL) {
                state.addRerun(new RecentGroup(Nanos.of(at), at, JobStatus.valueOf(result.name()), Duration.ZERO));
            } else {
                backfilled.add(job.name());
            }
        }
        jobs.add(job.with(state.build()));
    }

    private static Stream<Instant> ends(List<Execution> all, ExecutionState state) {
        return all.stream().filter(each -> each.state() == state).flatMap(each -> each.finishedAt().stream());
    }

    private Execution execution(JobName job, Instant group, Instant start, Instant end, ExecutionState state) {
        return execution(job, group, start, end, state, Trigger.SCHEDULE);
    }

    private Execution execution(
            JobName job, Instant group, Instant start, Instant end, ExecutionState state, Trigger trigger) {
        String node = "node" + random.nextInt(3);
        boolean retry = start.isAfter(group);
        return new Execution(
                new ExecutionId(Nanos.of(start), node),
                job,
                new RunKey("uid", "due:1", node, retry ? 2 : 1),
                Nanos.of(group),
                retry ? Trigger.RETRY : trigger,
                Optional.empty(),
                Optional.empty(),
                state,
                start,
                Optional.of(end).filter(any -> state.ended()),
                "journal",
                false,
                OutputTail.EMPTY);
    }

    private List<Execution> allPages(ExecutionFilter filter, int limit) {
        List<Execution> found = new ArrayList<>();
        for (Optional<ExecutionCursor> next = Optional.of(ExecutionCursor.START); next.isPresent(); ) {
            ExecutionSearch.Page page = ExecutionSearch.find(
                            this::read, new SearchScope(jobs, backfilled), filter, next.get(), limit)
                    .orElseThrow();
            assertThat(page.executions()).hasSizeLessThanOrEqualTo(limit);
            found.addAll(page.executions());
            next = page.next()
                    .map(cursor -> ExecutionCursor.parse(cursor.text()).orElseThrow());
        }
        return found;
    }

    private List<Execution> byReadingAll(ExecutionFilter filter) {
        return stored.values().stream()
                .flatMap(List::stream)
                .filter(filter::matches)
                .sorted(Comparator.comparing(ExecutionCursor::of))
                .toList();
    }

    private <T> Optional<T> sometimes(T value) {
        return Optional.of(value).filter(any -> random.nextBoolean());
    }

    @ParameterizedTest
    @CsvSource({"12, 7", "12, 1000", "24, 7", "24, 50", "24, 1000"})
    void thePagesHaveExactlyWhatReadingEverythingFinds(int jobCount, int limit) {
        List<Trigger> triggers =
                List.of(Trigger.BACKFILL, Trigger.DEPENDENT, Trigger.MANUAL, Trigger.RETRY, Trigger.SCHEDULE);
        for (int i = 0; i < jobCount; i++) {
            addJob(i < 3 ? 0 : random.nextInt(60));
            if (i < 9) {
                addRunsForOldInstants(triggers.get(i % 3));
            }
        }
        List<Set<ExecutionState>> states = List.of(
                Set.of(),
                Set.of(ExecutionState.FAILED, ExecutionState.LOST),
                Set.of(ExecutionState.RUNNING),
                Set.of(ExecutionState.SUCCESS));
        int found = 0;
        for (int i = 0; i < 100; i++) {
            Instant from = BEGIN.plusSeconds(random.nextInt(50_000));
            ExecutionFilter filter = new ExecutionFilter(
                    sometimes(from),
                    sometimes(from.plusSeconds(1 + random.nextInt(5_000))),
                    states.get(i % states.size()),
                    sometimes("node1"),
                    sometimes(triggers.get(i % triggers.size())));
            List<Execution> expected = byReadingAll(filter);
            assertThat(allPages(filter, limit)).as(filter.toString()).isEqualTo(expected);
            found += expected.size();
        }
        assertThat(found).isGreaterThan(1_000);
    }

    @Test
    void aNarrowSearchFindsTheRunsOfAForgottenBackfill() {
        addJob(3);
        addRunsForOldInstants(Trigger.BACKFILL);
        backfilled.clear();

        assertThat(allPages(ANY, 10)).hasSizeGreaterThan(30).isEqualTo(byReadingAll(ANY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"BACKFILL", "DEPENDENT", "MANUAL"})
    void failedBackfillsTheirFollowersAndRerunsAreFoundAmongManyJobs(Trigger trigger) {
        for (int i = 0; i < 1_500; i++) {
            addJob(3);
        }
        addRunsForOldInstants(trigger);
        ExecutionFilter failed = new ExecutionFilter(
                Optional.empty(),
                Optional.empty(),
                Set.of(ExecutionState.FAILED),
                Optional.empty(),
                Optional.of(trigger));

        assertThat(allPages(failed, 3)).hasSize(8).isEqualTo(byReadingAll(failed));
    }

    @Test
    void theFirstPageOfManyJobsReadsNoMoreHistoriesThanItHasRows() {
        for (int i = 0; i < 2_000; i++) {
            addJob(3);
        }
        assertThat(ExecutionSearch.find(this::read, new SearchScope(jobs, backfilled), ANY, ExecutionCursor.START, 50)
                        .orElseThrow()
                        .executions())
                .hasSize(50);
        assertThat(reads).isLessThanOrEqualTo(51);
    }

    @Test
    void aSearchThatFindsLittleStopsAtItsBudgetAndGoesOnFromTheCursor() {
        for (int i = 0; i < 1_500; i++) {
            addJob(3);
        }
        ExecutionFilter rare = new ExecutionFilter(
                Optional.empty(), Optional.empty(), Set.of(), Optional.of("node1"), Optional.of(Trigger.RETRY));

        ExecutionSearch.Page first = ExecutionSearch.find(
                        this::read, new SearchScope(jobs, backfilled), rare, ExecutionCursor.START, 1_000)
                .orElseThrow();

        assertThat(reads).isEqualTo(ExecutionSearch.MAX_READS);
        assertThat(first.next()).isPresent();
        assertThat(allPages(rare, 1_000))
                .hasSizeGreaterThan(first.executions().size())
                .isEqualTo(byReadingAll(rare));
    }

    @Test
    void aSearchBeforeTheRecentRunsOfTooManyJobsIsRefused() {
        for (int i = 0; i <= ExecutionSearch.MAX_READS; i++) {
            addJob(25);
        }
        ExecutionFilter early = new ExecutionFilter(
                Optional.empty(), Optional.of(BEGIN.plus(PITCH)), Set.of(), Optional.empty(), Optional.empty());

        assertThat(ExecutionSearch.find(
                        this::read, new SearchScope(jobs, backfilled), early, ExecutionCursor.START, 10))
                .isEmpty();
        assertThat(ExecutionSearch.find(
                        this::read,
                        new SearchScope(jobs.subList(0, 100), backfilled),
                        early,
                        ExecutionCursor.START,
                        10))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "!", "YQ", "YQBiAGMAZA"})
    void aTextThatIsNoCursorIsRefused(String text) {
        assertThat(ExecutionCursor.parse(text)).isEmpty();
    }
}
