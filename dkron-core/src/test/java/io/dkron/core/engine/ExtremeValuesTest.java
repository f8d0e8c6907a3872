package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobFields;
import io.dkron.core.maintenance.MaintenanceWindow;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.testing.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever the API's readers accept, the engine can store, read back and work with. Each run sends all of
 * {@link ExtremeCommands}; the seed decides which of them meet, the other fields of their jobs, and how runs end.
 */
@Tag("slow")
class ExtremeValuesTest {
    private static final int CASES_PER_ENGINE = 40;

    @ParameterizedTest(name = "suspended: {0}")
    @ValueSource(booleans = {false, true})
    void noCommandStopsTheEngineOrDamagesTheStore(boolean suspended) {
        check(Seeds.get(), suspended);
    }

    private static void check(long seed, boolean suspended) {
        Random random = new Random(2 * seed + (suspended ? 1 : 0));
        List<ExtremeCommands.Case> cases = ExtremeCommands.all();
        Collections.shuffle(cases, random);
        Set<Class<?>> commands = new HashSet<>();
        Set<String> fields = new HashSet<>();
        for (int from = 0; from < cases.size(); from += CASES_PER_ENGINE) {
            List<ExtremeCommands.Case> some = cases.subList(from, Math.min(cases.size(), from + CASES_PER_ENGINE));
            ExtremeBench bench = new ExtremeBench(random.nextLong());
            try {
                play(bench, some, suspended);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + " failed at " + bench.now() + " with " + some, e);
            }
            commands.addAll(bench.acceptedCommands);
            fields.addAll(bench.acceptedFields);
        }
        assertThat(commands)
                .as("accepted commands; a new one needs a case in ExtremeCommands")
                .containsAll(CommandTypes.all().stream()
                        .<Class<?>>map(CommandType::type)
                        .toList());
        assertThat(fields)
                .as("accepted fields; ExtremeBench must have what their examples refer to")
                .containsAll(JobFields.names());
    }

    private static void play(ExtremeBench bench, List<ExtremeCommands.Case> cases, boolean suspended) {
        if (suspended) {
            MaintenanceWindow window = new MaintenanceWindow("test", bench.now(), Optional.empty(), "anna");
            assertThat(bench.send(new Event.Suspend(
                            bench.now(), bench.request(), new Suspension("all", Suspension.ALL, window))))
                    .isTrue();
        }
        for (ExtremeCommands.Case each : cases) {
            try {
                each.send().accept(bench);
            } catch (InvalidInputException refused) {
                assertThat(refused.getStackTrace())
                        .as("a reader may refuse %s, but the engine must not throw", each)
                        .noneMatch(frame -> frame.getClassName().equals(Bench.class.getName()));
            }
        }
        bench.pass(Duration.ofSeconds(2));
        bench.pass(Duration.ofSeconds(3));
        bench.restart();
        bench.send(new Event.Resume(bench.now(), bench.request(), "all"));
        for (String time : List.of("PT1S", "PT5S", "P2D", "PT1S", "P800D")) {
            bench.pass(Duration.parse(time));
        }
        bench.restart();
        bench.pass(Duration.ofSeconds(1));
        bench.check();
    }
}
