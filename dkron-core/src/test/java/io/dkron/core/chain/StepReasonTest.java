package io.dkron.core.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;

class StepReasonTest {
    @Test
    void eachReasonHasASentenceOfItsOwn() throws IllegalAccessException {
        for (Field field : StepReason.class.getFields()) {
            if (field.get(null) instanceof String code) {
                assertThat(StepReason.of(code).describe("a")).as(code).isNotEqualTo(code.replace('-', ' '));
            }
        }
    }
}
