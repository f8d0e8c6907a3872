package io.dkron.jaxrs.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.RecentGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BrokenJobTest {
    private static final Instant FIRST = Instant.parse("2026-11-24T03:00:00Z");

    /** One run a minute. */
    private static Job job(JobState.Builder state, JobStatus... results) {
        List<RecentGroup> recent = new ArrayList<>();
        for (JobStatus status : results) {
            recent.add(new RecentGroup(recent.size() + 1L, minute(recent.size()), status, Duration.ZERO));
        }
        return new Job(JobDefinition.named("j").build(), state.recent(recent).build());
    }

    private static Job job(JobStatus... results) {
        return job(JobState.created("u", FIRST).with(), results);
    }

    private static Instant minute(int number) {
        return FIRST.plusSeconds(60L * number);
    }

    private static JobStatus[] twentyFailures() {
        return Stream.generate(() -> JobStatus.FAILED).limit(20).toArray(JobStatus[]::new);
    }

    @Test
    void aJobIsBrokenSinceTheFirstFailureAfterItsLastSuccess() {
        Job job = job(JobStatus.FAILED, JobStatus.SUCCESS, JobStatus.FAILED, JobStatus.PARTIALLY_FAILED);
        BrokenJob broken = BrokenJob.of(job).orElseThrow();
        assertThat(broken.since()).isEqualTo(minute(2));
        assertThat(broken.last().orElseThrow().group()).isEqualTo(4);
        assertThat(broken.longer()).isFalse();
        assertThat(BrokenJob.of(job(JobStatus.FAILED)).orElseThrow().since()).isEqualTo(FIRST);
    }

    @Test
    void oneThatRunsAgainOrWasCancelledIsStillBroken() {
        Job job = job(JobStatus.SUCCESS, JobStatus.FAILED, JobStatus.CANCELLED, JobStatus.RUNNING);
        assertThat(BrokenJob.of(job).orElseThrow().since()).isEqualTo(minute(1));
    }

    @Test
    void oneThatWorksAgainNeverRanOrIsSwitchedOffIsNot() {
        assertThat(BrokenJob.of(job())).isEmpty();
        assertThat(BrokenJob.of(job(JobStatus.RUNNING))).isEmpty();
        assertThat(BrokenJob.of(job(JobStatus.FAILED, JobStatus.SUCCESS))).isEmpty();
        Job failed = job(JobStatus.FAILED);
        JobDefinition off = failed.definition().with().disabled(true).build();
        assertThat(BrokenJob.of(new Job(off, failed.state()))).isEmpty();
    }

    @Test
    void whereTheRunsThatAreKnownDoNotReachBackItsLastSuccessTells() {
        Instant yesterday = FIRST.minus(Duration.ofDays(1));
        JobState.Builder once = JobState.created("u", FIRST).with().lastSuccess(Optional.of(yesterday));
        BrokenJob longAgo = BrokenJob.of(job(once, twentyFailures())).orElseThrow();
        assertThat(longAgo.since()).isEqualTo(yesterday);
        assertThat(longAgo.longer()).isFalse();
        BrokenJob ever = BrokenJob.of(job(twentyFailures())).orElseThrow();
        assertThat(ever.since()).isEqualTo(FIRST);
        assertThat(ever.longer()).isTrue();
    }
}
