package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Timetable;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counts the work of a save. Its time is a matter for the benchmark of growth. */
class SaveWorkTest {
    /** The job of each use of a timetable, and the number of keys written. */
    private record Work(List<String> planned, int written) {}

    @Test
    void f22ASaveAmongTenThousandJobsPlansAndWritesNoMoreThanAmongOne() {
        Work amongOne = saveAmong(1);
        assertThat(amongOne.planned()).containsOnly("saved");
        assertThat(amongOne.written()).isPositive();
        assertThat(saveAmong(10_000)).isEqualTo(amongOne);
    }

    private static Work saveAmong(int others) {
        List<String> planned = new ArrayList<>();
        Bench bench = Bench.led();
        bench.timetables = noting(bench.timetables, planned);
        bench.restart(Reason.DOWN);
        for (int i = 0; i < others; i++) {
            bench.save(Bench.every("other" + i, 60));
            bench.effects.clear();
        }
        planned.clear();
        assertThat(bench.save(Bench.every("saved", 60))).isInstanceOf(Outcome.Saved.class);
        int written = bench.effects.stream()
                .mapToInt(e -> e instanceof Effect.Commit c ? c.batch().writes().size() : 0)
                .sum();
        return new Work(planned, written);
    }

    private static Timetable.Factory noting(Timetable.Factory real, List<String> planned) {
        return (job, anchor, calendars) -> {
            planned.add(job.name().value());
            Timetable timetable = real.of(job, anchor, calendars);
            return (Timetable) Proxy.newProxyInstance(
                    Timetable.class.getClassLoader(), new Class<?>[] {Timetable.class}, (proxy, method, arguments) -> {
                        planned.add(job.name().value());
                        return method.invoke(timetable, arguments);
                    });
        };
    }
}
