package io.dkron.server.service.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.OutcomePosition;
import io.dkron.core.engine.EngineSamples;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A resume that a new leader cannot confirm. */
class ChainRunServiceTest {
    private final ChainRunRecords planned = EngineSamples.failedChainRun(Instant.EPOCH);
    private final ChainRunRecords readAgain = new ChainRunRecords(
            planned.run(), planned.steps(), Set.of(), Map.of(), Optional.of(new OutcomePosition(2, 0)), false);
    private final List<ChainRunRecords> sent = new ArrayList<>();

    private Outcome resume(Optional<ChainRunRecords> confirmed) {
        ChainRunService service = new ChainRunService(
                null,
                (request, event) -> {
                    ChainRunRecords records = ((Event.ResumeChainRun) event.apply(Instant.EPOCH)).records();
                    sent.add(records);
                    return CompletableFuture.completedStage(
                            records.equals(readAgain) ? new Outcome.Done() : Outcome.NotResumable.UNCONFIRMED);
                },
                records -> confirmed,
                Runnable::run);
        return service.resume(Request.system("resume", false, Instant.EPOCH), planned, Optional.empty())
                .toCompletableFuture()
                .join();
    }

    @Test
    void itIsSentAgainIfTheStoreShowsNoNewerRun() {
        assertThat(resume(Optional.of(readAgain))).isInstanceOf(Outcome.Done.class);
        assertThat(sent).containsExactly(planned, readAgain);
    }

    @Test
    void itStaysRefusedOtherwise() {
        assertThat(resume(Optional.empty())).isEqualTo(Outcome.NotResumable.UNCONFIRMED);
        assertThat(sent).containsExactly(planned);
    }
}
