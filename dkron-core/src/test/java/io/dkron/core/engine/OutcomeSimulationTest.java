package io.dkron.core.engine;

import static io.dkron.core.engine.OutcomeSimulation.Disturbance.CALENDAR_EDIT;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.DEFAULT_EDIT;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.MARK;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.OUTAGE;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.RESTORE;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.SAME_SECOND;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.SCHEDULE_EDIT;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.SHORT_RETENTION;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.STEP_INSERTED;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.STEP_MOVED;
import static io.dkron.core.engine.OutcomeSimulation.Disturbance.ZONE_EDIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.OutcomeSimulation.Disturbance;
import io.dkron.core.engine.OutcomeSimulation.Shape;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares verdicts and repairs with the {@link OutcomeModel} while a pipeline is edited and its records expire.
 * {@code -Ddkron.outcome.seeds=N} tries more seeds.
 */
@Tag("slow")
class OutcomeSimulationTest {
    /**
     * A disturbance that the product does not survive, since it derives verdicts from present definitions and retained records.
     *
     * @param shapes the first one shows it with this seed
     * @param beside what else has to happen for that
     */
    record KnownFault(Disturbance cause, long seed, List<Shape> shapes, Set<Disturbance> beside) {
        KnownFault(Disturbance cause, long seed, List<Shape> shapes) {
            this(cause, seed, shapes, Set.of());
        }
    }

    static List<KnownFault> knownFaults() {
        List<Shape> all = List.of(Shape.values());
        return List.of(
                new KnownFault(ZONE_EDIT, 8, List.of(Shape.DAILY)),
                new KnownFault(SCHEDULE_EDIT, 1, List.of(Shape.HOURLY), Set.of(OUTAGE)),
                new KnownFault(CALENDAR_EDIT, 1, List.of(Shape.DAILY, Shape.HOURLY), Set.of(OUTAGE)),
                new KnownFault(DEFAULT_EDIT, 1, List.of(Shape.DAILY, Shape.HOURLY)),
                new KnownFault(STEP_INSERTED, 1, all),
                new KnownFault(STEP_MOVED, 2, all),
                new KnownFault(SHORT_RETENTION, 8, all),
                new KnownFault(MARK, 3, List.of(Shape.DAILY, Shape.HOURLY)),
                new KnownFault(SAME_SECOND, 4, List.of(Shape.UNSCHEDULED)),
                new KnownFault(RESTORE, 1, List.of(Shape.UNSCHEDULED)));
    }

    static LongStream seeds() {
        long first = Long.getLong("dkron.tests.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("dkron.outcome.seeds", 6));
    }

    private static List<String> violations(Shape shape, Set<Disturbance> disturbances, long seed) {
        OutcomeSimulation simulation = new OutcomeSimulation(shape, disturbances, seed);
        simulation.run();
        return simulation.violations;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void thePastStaysAsItWasAndRepairsRunOnlyWhatIsUndone(long seed) {
        Shape shape = Shape.values()[Math.floorMod(seed, Shape.values().length)];
        Set<Disturbance> disturbances = EnumSet.allOf(Disturbance.class);
        knownFaults().stream()
                .filter(fault -> fault.shapes().contains(shape))
                .forEach(fault -> disturbances.remove(fault.cause()));
        if (seed % 2 == 0) {
            disturbances.remove(Disturbance.STAGING_FILE);
        }

        assertThat(violations(shape, disturbances, seed)).isEmpty();
    }

    /** Once a fault is fixed, this fails. Remove its row then, so that the other test covers its cause. */
    @ParameterizedTest
    @MethodSource("knownFaults")
    void theModelFindsEachKnownFault(KnownFault fault) {
        Set<Disturbance> disturbances = EnumSet.of(fault.cause());
        disturbances.addAll(fault.beside());

        assertThat(violations(fault.shapes().get(0), disturbances, fault.seed()))
                .isNotEmpty();
    }
}
