package io.dkron.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.run.TestNode;
import io.dkron.core.execution.RunOrder;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class JournalRecordsTest {
    @Test
    void versionsThatDoNotReadThePayloadFindADeadlineThatHasPassed() throws IOException {
        RunOrder order = TestNode.task(TestNode.shell("true"), TestNode.PAYLOAD);
        byte[] record = JournalRecords.accepted(new AcceptedRun(1, order, Instant.now()));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(record, 1, record.length));

        assertThat(ValueCodec.accepted(in).order().deadline())
                .as("without variables")
                .isEqualTo(Instant.EPOCH);
        assertThat(ValueCodec.instant(in)).as("with variables").isEqualTo(Instant.EPOCH);
    }
}
