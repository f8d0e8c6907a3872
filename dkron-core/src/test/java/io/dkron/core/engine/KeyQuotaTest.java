package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyQuotaTest {
    private static final JobName JOB = new JobName("a");

    private final Bench bench = Bench.led(SimulationTest.SMALLEST);
    private final Team busy = Team.of(bench, "busy", "admin");

    KeyQuotaTest() {
        bench.settings = bench.settings.within(1 << 19);
        bench.restart(Reason.DOWN);
        bench.save(Bench.manual("a"));
    }

    private static Request day(String key) {
        return Request.system(key, true);
    }

    private static Request brief(String key) {
        return day(key).withShortKey(true);
    }

    private Event.Command enable(Request request) {
        return new Event.Toggle(bench.now, request, JOB, Condition.NONE, Optional.of(false));
    }

    private Event.Command cancel(Request request) {
        return new Event.CancelExecutions(bench.now, request, JOB, Optional.empty());
    }

    @Test
    void p37AFullRoomRefusesOnlyItsHolderWhoCanStillStopWork() {
        Outcome full = Team.untilRefused(i -> busy.ask(day("k" + i), this::enable));
        assertThat(((Outcome.CapacityExceeded) full).reason()).contains("last 24 hours is 256 kB", "256 kB by busy");
        bench.restart(Reason.NO_LEADER);
        bench.run("a");

        assertThat(busy.ask(day("one more"), this::enable)).isInstanceOf(Outcome.CapacityExceeded.class);
        assertThat(Team.of(bench, "anna", "run").ask(day("other"), this::enable).done())
                .isTrue();
        assertThat(busy.ask(brief("short"), this::enable).done()).isTrue();
        assertThat(busy.ask(day("cancel"), this::cancel).done()).isTrue();
        assertThat(Team.untilRefused(i -> busy.ask(day("c" + i), this::cancel)))
                .isInstanceOf(Outcome.CapacityExceeded.class);
        assertThat(busy.ask(
                                day("suspend"),
                                request -> MaintenanceSamples.suspend(bench.now, request, "*", Optional.empty()))
                        .done())
                .isTrue();
        assertThat(busy.ask(
                                day("cordon"),
                                request -> MaintenanceSamples.cordon(bench.now, request, "node1", Optional.empty()))
                        .done())
                .isTrue();

        bench.pass(Duration.ofHours(23));
        assertThat(busy.ask(day("k0"), this::enable)).isInstanceOf(Outcome.Repeated.class);
        assertThat(busy.ask(day("cancel"), this::cancel)).isInstanceOf(Outcome.Repeated.class);
    }

    @Test
    void shortKeysAreNeverForgottenEarlyAndFreeTheirRoomAfterTenMinutes() {
        Team.untilRefused(i -> busy.ask(brief("k" + i), this::enable));
        bench.pass(Duration.ofMinutes(9));
        bench.restart(Reason.NO_LEADER);
        assertThat(busy.ask(brief("k0"), this::enable)).isInstanceOf(Outcome.Repeated.class);
        assertThat(busy.ask(day("chosen"), this::enable).done()).isTrue();

        bench.pass(Duration.ofMinutes(1));
        assertThat(busy.ask(brief("k0"), this::enable)).isInstanceOf(Outcome.Saved.class);
    }

    @Test
    void keysOfAllLifetimesShareFullBatchesAndExpireApart() {
        bench.holdCommits = true;
        for (int i = 0; i < 200; i++) {
            Request request =
                    List.of(day("k" + i), brief("k" + i), bench.request()).get(i % 3);
            bench.step(new Event.Save(
                    bench.now, request, Bench.manual("j" + i).build(), List.of(), Condition.NONE, false, false));
        }
        bench.releaseCommits();
        assertThat(bench.all(Effect.Reload.class)).isEmpty();
        bench.pass(Duration.ofMinutes(10));

        assertThat(busy.ask(day("k3"), this::enable)).isInstanceOf(Outcome.KeyReused.class);
        assertThat(busy.ask(brief("k4"), this::enable)).isInstanceOf(Outcome.Saved.class);
    }
}
