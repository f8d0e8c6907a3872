package io.dkron.server.service.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.feature.Feature;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class FeatureGateTest {
    private static final Outcome PASSED = new Outcome.Done();

    private static Outcome save(String schedule, String... oldServers) {
        JobDefinition job = JobJson.read(
                        ("{\"name\":\"a\",\"schedule\":\"" + schedule + "\"}").getBytes(StandardCharsets.UTF_8))
                .definition();
        Request request = Request.system("id", false);
        return new FeatureGate(feature -> List.of(oldServers), feature -> Optional.empty())
                .before((any, command) -> CompletableFuture.completedStage(PASSED))
                .ask(request, now -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, false))
                .toCompletableFuture()
                .join();
    }

    @Test
    void aScheduleThatAnOlderLeaderWouldNeverFireWaitsForTheUpgrade() {
        for (String schedule : List.of("0 0 0 L-3W * ?", "TZ=UTC 0 0 0 1,l-10w * *")) {
            assertThat(save(schedule, "s2", "s3"))
                    .isInstanceOfSatisfying(
                            Outcome.NeedsUpgrade.class,
                            refusal -> assertThat(refusal.reason()).contains("L-3W", "s2, s3"));
            assertThat(save(schedule)).isEqualTo(PASSED);
        }
    }

    @Test
    void aRepairWaitsForTheUpgradeButNotForTheEndOfAHold() {
        Request request = Request.system("id", false);
        BackfillRequest days =
                new BackfillRequest("2026-03-01", "2026-03-02", 1, BackfillRequest.Only.ALL, true, Map.of());
        BiFunction<List<String>, Boolean, Outcome> start = (older, isRepair) -> new FeatureGate(
                        feature -> feature == Feature.REPAIRS ? older : List.of(),
                        feature -> Optional.of("held").filter(any -> feature == Feature.REPAIRS))
                .before((any, command) -> CompletableFuture.completedStage(PASSED))
                .ask(
                        request,
                        now -> new Event.StartBackfill(
                                now,
                                request,
                                new JobName("a"),
                                days,
                                false,
                                Optional.empty(),
                                "",
                                isRepair ? Set.of(now) : Set.of()))
                .toCompletableFuture()
                .join();

        assertThat(start.apply(List.of("s2"), true)).isInstanceOf(Outcome.NeedsUpgrade.class);
        assertThat(start.apply(List.of("s2"), false)).isEqualTo(PASSED);
        assertThat(start.apply(List.of(), true)).isEqualTo(PASSED);
    }

    @Test
    void aCommandWithoutFeaturesPassesDuringAnUpgrade() {
        assertThat(save("0 0 0 L-3,LW,3W * WED", "s2")).isEqualTo(PASSED);
    }
}
