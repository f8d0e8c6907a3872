package io.dkron.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.worker.JobRegistry;
import io.dkron.worker.test.Attempt;
import io.dkron.worker.test.TestClock;
import io.dkron.worker.test.TestWorker;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

class ScheduleTranslatorTest {
    private static final ZonedDateTime START = ZonedDateTime.of(2027, 1, 1, 0, 0, 0, 0, ZoneOffset.UTC);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*/7 * * * * *",
                "0 5/20 8-10 * * mon-fri",
                "0 0 9 * * */2",
                "0 0 9 * * 2/3",
                "0 0 9 ? * 7",
                "0 0 9 * * 0,6",
                "0 0 9 * * SUN-TUE",
                "0 0 9 * * SAT-SUN",
                "0 0 9 1/1 * MON",
                "0 0 9 15 * 1-7",
                "0 0 9 */10 JAN,JUL ?",
                "0 0 9 1 */5 *",
                "0 0 9 L * *",
                "0 0 9 L-3 * *",
                "0 0 9 LW * *",
                "0 0 9 1W * *",
                "0 0 9 15W * *",
                "0 0 9 1,L * *",
                "0 0 9 * * 5L",
                "0 0 9 * * 7L",
                "0 0 9 * * THUL",
                "0 0 9 ? * MON#1",
                "0 0 9 ? * 7#2",
                "0 0 9 ? * 5#5",
                "@weekly",
                "@Monthly",
                "@midnight"
            })
    void aTranslatedExpressionFiresWhenSpringWould(String cron) {
        CronExpression spring = CronExpression.parse(cron);
        List<Instant> expected = Stream.iterate(spring.next(START), spring::next)
                .limit(40)
                .map(ZonedDateTime::toInstant)
                .toList();
        JobRegistry jobs = new JobRegistry().add("a", ScheduleTranslator.cron(cron), run -> {});

        List<Attempt> runs = new TestWorker("app", jobs, TestClock.at(START.toInstant())).advanceTo(expected.get(39));

        assertThat(runs).map(Attempt::scheduledAt).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0 9 13 * FRI", "0 0 9 1-7 * MON", "0 0 9 */2 * MON#1", "0 9 * * *", "@every 1s"})
    void anExpressionWithoutAnEquivalentIsRefused(String cron) {
        assertThatIllegalArgumentException().isThrownBy(() -> ScheduleTranslator.cron(cron));
    }
}
