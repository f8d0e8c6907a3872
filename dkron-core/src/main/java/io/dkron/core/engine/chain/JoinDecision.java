package io.dkron.core.engine.chain;

import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import java.util.TreeMap;

/**
 * What becomes of a job in a chain run.
 *
 * @param undo makes the ends available again if the job does not start after all
 */
record JoinDecision(JoinRule.Verdict verdict, Runnable undo) {
    JoinDecision(JoinRule.Verdict verdict) {
        this(verdict, () -> {});
    }

    JoinDecision(StepState state, StepReason reason) {
        this(new JoinRule.Verdict(state, reason, new TreeMap<>(), false));
    }
}
