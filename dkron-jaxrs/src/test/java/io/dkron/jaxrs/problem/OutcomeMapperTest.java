package io.dkron.jaxrs.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeMapperTest {
    /** Successes override {@link Outcome#done}, and their resources render them. */
    @Test
    void everyRefusalHasAResponse() throws NoSuchMethodException {
        List<Class<?>> refusals = new ArrayList<>();
        for (Class<?> outcome : Outcome.class.getPermittedSubclasses()) {
            if (outcome.getMethod("done").getDeclaringClass() == Outcome.class) {
                refusals.add(outcome);
            }
        }

        assertThat(OutcomeMapper.mapped()).containsExactlyInAnyOrderElementsOf(refusals);
    }
}
