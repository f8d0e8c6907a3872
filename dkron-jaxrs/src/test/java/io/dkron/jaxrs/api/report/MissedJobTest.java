package io.dkron.jaxrs.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MissedJobTest {
    private static final Instant DUE = Instant.parse("2026-11-24T03:00:00Z");
    private static final Instant NEXT_WEEK = DUE.plus(Duration.ofDays(7));

    private static JobState.Builder missed(MissedFirings.Reason reason, Instant lastRun) {
        return JobState.created("u", Instant.EPOCH)
                .with()
                .recent(List.of(new RecentGroup(1, lastRun, JobStatus.SUCCESS, Duration.ZERO)))
                .missedCount(1)
                .missed(List.of(new MissedFirings(reason, 1, DUE, DUE)));
    }

    private static Optional<Boolean> ranSince(JobState.Builder state, Instant now) {
        return MissedJob.of(new Job(JobDefinition.named("j").build(), state.build()), now)
                .map(MissedJob::ranSince);
    }

    @Test
    void aJobIsListedUntilItRunsAndAtLeastForADay() {
        assertThat(ranSince(missed(MissedFirings.Reason.DOWN, DUE.minusSeconds(60)), NEXT_WEEK))
                .contains(false);
        JobState.Builder ran = missed(MissedFirings.Reason.DOWN, DUE.plusSeconds(60));
        assertThat(ranSince(ran, DUE.plusSeconds(3_600))).contains(true);
        assertThat(ranSince(ran, NEXT_WEEK)).isEmpty();
    }

    @Test
    void skippedRunsDisabledJobsAndMissesByAWrongClockAreNotListed() {
        Instant before = DUE.minusSeconds(60);
        assertThat(ranSince(missed(MissedFirings.Reason.FORBID, before), DUE)).isEmpty();
        assertThat(ranSince(missed(MissedFirings.Reason.MISFIRE, before).lastDue(Optional.of(before)), before))
                .isEmpty();
        Job disabled = new Job(
                JobDefinition.named("j").disabled(true).build(),
                missed(MissedFirings.Reason.DOWN, before).build());
        assertThat(MissedJob.of(disabled, DUE)).isEmpty();
    }
}
