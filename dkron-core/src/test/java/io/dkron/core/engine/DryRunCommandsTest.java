package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.queue.Pool;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DryRunCommandsTest {
    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);

    private Outcome checkDeletion(String job) {
        return queue.ask(request -> new Event.CheckDeletion(bench.now, request, new JobName(job)));
    }

    private Outcome checkPool(String scope) {
        return queue.ask(request -> new Event.CheckRecord(
                bench.now,
                request,
                RecordChange.of(StoredKinds.POOLS, "db", Optional.of(new Pool("db", 2, List.of(scope))))));
    }

    @Test
    void aCheckGetsTheRefusalOfTheRealRequestAndWritesNothing() {
        queue.pool("db", 1);
        bench.save(QueueBench.using("parent", "db", 1));
        bench.save(Bench.manual("child").parent(new JobName("parent")));
        bench.effects.clear();

        assertThat(checkDeletion("parent"))
                .isInstanceOf(Outcome.HasDependents.class)
                .isEqualTo(bench.delete("parent", false));
        assertThat(checkPool("other"))
                .isInstanceOf(Outcome.AccessRefused.class)
                .isEqualTo(queue.pool("db", 2, "other"));
        assertThat(checkDeletion("child").done()).isTrue();
        assertThat(checkPool("parent").done()).isTrue();
        assertThat(bench.all(Effect.Commit.class)).isEmpty();
    }
}
