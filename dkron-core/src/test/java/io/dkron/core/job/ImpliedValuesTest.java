package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.json.Profile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** No default cuts a value that the job states. */
class ImpliedValuesTest {
    private static final JobJson.Reading READING = JobJson.Reading.of(Profile.V4, name -> false);

    private static JobDefinition parse(String fields) {
        String json = "{'name':'a','schedule':'@manually'," + fields + "}";
        return JobJson.parse(json.replace('\'', '"').getBytes(UTF_8), READING).definition();
    }

    @Test
    void noMaximumShortensTheFirstDelay() {
        assertThat(parse("'retry_delay':'5m'").retry().longestDelay()).contains(Duration.ofMinutes(5));
        assertThat(parse("'retry_delay':'5s'").retry().longestDelay()).contains(Duration.ofMinutes(1));
        assertThat(List.of("60s", "1m", "2m"))
                .allSatisfy(max -> assertThat(parse("'retry_delay':'5m','retry_max_delay':'" + max + "'")
                                .retry()
                                .longestDelay())
                        .contains(Duration.ofMinutes(5)));
    }

    @Test
    void aStatedFactorHasADelayToMultiplyAndRoomToGrow() {
        assertThat(parse("'retry_delay':'1m','retry_backoff':2").retry().longestDelay())
                .isEmpty();
        assertThat(parse("'retry_backoff':3").retry().delay()).isEqualTo("1s");
        assertThat(parse("'retry_backoff':3,'retry_max_delay':'60s'").retry().longestDelay())
                .contains(Duration.ofMinutes(1));
    }

    private static JobDefinition patch(String stored, String fields) {
        byte[] patch = ("{" + fields + "}").replace('\'', '"').getBytes(UTF_8);
        return JobJson.merge(new Job(parse(stored), JobState.created("", Instant.EPOCH)), patch, READING)
                .definition();
    }

    @Test
    void aPatchMustSayWhetherTheDefaultMaximumCutsItsDelays() {
        String stored = "'retries':3,'retry_delay':'30s'";
        assertThatThrownBy(() -> patch(stored, "'retry_backoff':3")).hasMessageContaining("retry_max_delay");
        assertThat(patch(stored, "'retry_backoff':3,'retry_max_delay':''")
                        .retry()
                        .longestDelay())
                .isEmpty();
        assertThat(patch(stored, "'retry_backoff':3,'retry_max_delay':'60s'")
                        .retry()
                        .longestDelay())
                .contains(Duration.ofMinutes(1));
    }

    @Test
    void aPatchMakesRoomForItsLateRunsAsASaveDoes() {
        assertThat(patch("'misfire':'all','overlap':'queue'", "'misfire_limit':500"))
                .isEqualTo(parse("'misfire':'all','overlap':'queue','misfire_limit':500"));
    }

    @Test
    void aPatchKeepsAMaximumThatItHasNoReasonToLift() {
        assertThat(List.of(
                        patch("'retry_delay':'30s'", "'retries':5"),
                        patch("'retry_max_delay':'1m'", "'retry_backoff':3"),
                        patch("'retries':2,'retry_delay':'1s'", "'retry_backoff':3"),
                        patch("'retries':9,'retry_backoff':3,'retry_max_delay':'60s'", "'retry_backoff':4")))
                .allSatisfy(job -> assertThat(job.retry().longestDelay()).contains(Duration.ofMinutes(1)));
    }

    @Test
    void aContainerMayWaitForItsStartAsLongAsItsJobsTimeout() {
        Optional<Duration> hour = Optional.of(Duration.ofHours(1));
        Map<String, String> image = Map.of("image", "alpine");
        assertThat(ContainerConfig.parse(image, hour).orThrow().startTimeout()).hasMinutes(65);
        assertThat(KubernetesConfig.parse(image, hour).orThrow().startTimeout()).hasMinutes(65);
        assertThat(KubernetesConfig.parse(Map.of("image", "alpine", "start_timeout", "2m"), hour)
                        .orThrow()
                        .startTimeout())
                .hasMinutes(2);
    }

    @Test
    void theQueueHasRoomForTheLateRunsThatTheJobAsksFor() {
        String job = "'misfire':'all','misfire_limit':500,'overlap':'queue'";
        assertThat(parse(job).get(JobFields.QUEUE_LIMIT)).isEqualTo(500);
        assertThat(parse(job + ",'queue_limit':20").get(JobFields.QUEUE_LIMIT)).isEqualTo(20);
    }

    @Test
    void aJobThatAClientSendsBackIsUnchanged() {
        JobDefinition job = parse("'retries':3");
        byte[] shown = JobJson.write(new Job(job, JobState.created("", Instant.EPOCH)), List.of(), Profile.V4);
        assertThat(JobJson.parse(shown, READING).definition()).isEqualTo(job);
    }
}
