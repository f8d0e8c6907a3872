package io.dkron.jaxrs.problem;

import io.dkron.core.engine.Outcome;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** Answers a request that lets the leader check a change without making it. Stateless. */
public final class CheckAnswers {
    private CheckAnswers() {}

    /**
     * An older leader knows the change, but not its check, and that is no refusal. So the features that the change itself
     * needs must have passed {@link FeatureCheck} before.
     */
    public static Response of(Call call, Outcome outcome, Response.ResponseBuilder accepted) {
        if (outcome instanceof Outcome.NeedsUpgrade) {
            Headers.warn(accepted, List.of("not checked, since the leader has an older version"));
            return accepted.build();
        }
        return outcome.done() ? accepted.build() : OutcomeMapper.of(call, outcome);
    }
}
