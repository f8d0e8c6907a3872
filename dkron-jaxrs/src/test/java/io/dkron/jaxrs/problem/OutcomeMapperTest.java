package io.dkron.jaxrs.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.DescribedRefusal;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.JobName;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutcomeMapperTest {
    /** Successes override {@link Outcome#done}, and their resources render them. */
    @Test
    void everyRefusalHasAResponse() throws NoSuchMethodException {
        List<Class<?>> refusals = new ArrayList<>();
        for (Class<?> outcome : Outcome.class.getPermittedSubclasses()) {
            if (outcome.getMethod("done").getDeclaringClass() == Outcome.class
                    && !DescribedRefusal.class.isAssignableFrom(outcome)) {
                refusals.add(outcome);
            }
        }

        assertThat(OutcomeMapper.mapped()).containsExactlyInAnyOrderElementsOf(refusals);
    }

    @Test
    void everyRefusalNamesATypeOfProblem() throws ReflectiveOperationException {
        Map<Class<?>, Object> samples = Map.of(String.class, "a", JobName.class, new JobName("a"));
        List<DescribedRefusal> refusals = new ArrayList<>();
        for (Outcome.TasksRefused.Why why : Outcome.TasksRefused.Why.values()) {
            refusals.add(new Outcome.TasksRefused(why, "a"));
        }
        for (Class<?> outcome : Outcome.class.getPermittedSubclasses()) {
            if (DescribedRefusal.class.isAssignableFrom(outcome) && outcome != Outcome.TasksRefused.class) {
                Constructor<?> constructor = outcome.getConstructors()[0];
                refusals.add((DescribedRefusal) constructor.newInstance(Stream.of(constructor.getParameterTypes())
                        .map(samples::get)
                        .toArray()));
            }
        }

        assertThat(refusals)
                .extracting(refusal -> refusal.describe().problem())
                .isSubsetOf(
                        Stream.of(ProblemType.values()).map(ProblemType::text).toList());
    }
}
