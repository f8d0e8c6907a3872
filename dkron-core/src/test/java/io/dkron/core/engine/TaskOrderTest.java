package io.dkron.core.engine;

import static io.dkron.core.execution.ExecutionState.FAILED;
import static io.dkron.core.execution.ExecutionState.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Alert;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.PartitionTurn;
import io.dkron.core.task.TaskRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order within a partition (protocol P42). */
class TaskOrderTest extends TaskFixture {
    private static final String P = ",'partition':'p'";

    TaskOrderTest() {
        super(Bench.led());
    }

    private String ago(String key, int minutes) {
        return "'key':'" + key + "','at':'" + bench.now.minus(Duration.ofMinutes(minutes)) + "'" + P;
    }

    @Test
    void aSuccessorGoesBeforeATaskThatCameAfterIt() {
        add("'key':'address'" + P);
        ask(adding(true, "'key':'address'" + P));
        bench.passInSeconds(1);
        add("'key':'close'" + P);
        bench.restart(Reason.DOWN);

        assertThat(finishAll()).containsExactly("address", "address", "close");
    }

    @Test
    void pastTimesDecideButOvertakeNoRunningTask() {
        add(ago("running", 1));
        add(ago("third", 2));
        add(ago("first", 9));
        add(ago("second", 9));
        add("'key':'ancient','at':'1066-10-14T09:00:00Z'" + P);

        assertThat(finishAll()).containsExactly("running", "ancient", "first", "second", "third");
    }

    @Test
    void aTaskThatHasTheTurnButNoSlotYieldsToAnEarlierOne() {
        add("'key':'a'" + P, "'key':'b'" + P);
        bench.toggle("remind");
        finish("a", SUCCESS);
        add(ago("earlier", 5));
        bench.restart(Reason.DOWN);
        bench.toggle("remind");

        assertThat(finishAll()).containsExactly("earlier", "b");
    }

    @Test
    void anEarlierTaskDoesNotOvertakeOneThatWaitsForItsRetry() {
        save("'tasks':{},'retries':1,'retry_delay':'30s'");
        add("'key':'a'" + P);
        finish("a", FAILED);
        add(ago("earlier", 5));
        assertThat(running()).isEmpty();

        bench.passInSeconds(40);

        assertThat(finishAll()).containsExactly("a", "earlier");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorBlocksThePartitionToWhichItMovesUntilItRunsOrIsDropped(boolean dropped) {
        add("'key':'a'");
        ask(adding(true, "'key':'a'" + P));
        bench.passInSeconds(1);
        add("'key':'later'" + P);
        assertThat(running()).containsExactly("a");

        if (dropped) {
            ask(new TaskRequest.Cancel("a"));
            assertThat(running()).containsExactly("a", "later");
        } else {
            assertThat(finishAll()).containsExactly("a", "a", "later");
        }
    }

    @Test
    void heldTasksBlockNoNewOneAndKeepTheirOrderWithTheRetryFirst() {
        save("'tasks':{},'retries':1,'retry_delay':'30s'");
        add("'key':'retrying'" + P, "'key':'b'" + P, "'key':'c'" + P);
        finish("retrying", FAILED);
        bench.restart(Reason.ROLLBACK);
        add("'key':'new'" + P);
        assertThat(finishAll()).containsExactly("new");

        ask(new TaskRequest.Bulk(BulkChange.RETRY_HELD));

        assertThat(finishAll()).containsExactly("retrying", "b", "c");
    }

    @Test
    void aPastTimeMakesNoTaskLate() {
        save("'tasks':{'parallel':1},'expect':{'start_within':'1m'}");
        add("'key':'busy'");
        add(ago("a", 60));
        assertThat(task("a").orElseThrow().dueAt()).isEqualTo(bench.now);
        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_LATE))
                .isFalse();

        bench.passInSeconds(61);

        assertThat(bench.job("remind").state().watch().isOpen(Alert.Kind.TASKS_LATE))
                .isTrue();
    }

    @Test
    void releasedServersReadAndWriteTheTurnAsANumber() {
        assertThat(Long.valueOf(new PartitionTurn(17, false).text())).isEqualTo(17);
        assertThat(PartitionTurn.parse("17")).isEqualTo(new PartitionTurn(17, true));
    }
}
