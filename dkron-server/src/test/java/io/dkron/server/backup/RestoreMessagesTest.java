package io.dkron.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.access.Origin;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.backup.DroppedWork;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.backup.RestoreSummary;
import io.dkron.core.backup.RestoredAccounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreMessagesTest {
    @Test
    void aFollowerGetsTheWholeSummary() {
        List<DroppedWork> dropped = List.of(new DroppedWork("backup", "queued-run", "a", 3));
        RestoreSummary summary = new RestoreSummary(
                Instant.EPOCH,
                "c",
                Map.of("job", 1L),
                2,
                dropped,
                Map.of("remind", 3L),
                List.of("db"),
                new RestoredAccounts(List.of("anna"), List.of("ben"), List.of("token:ci")));

        assertThat(RestoreMessages.result(RestoreMessages.done(summary))).isEqualTo(summary);
    }

    @Test
    void theLeaderLearnsThatARestoreIsSuspendedAndWhatAdmittedItsCaller() {
        RestoreOptions options = new RestoreOptions(
                false,
                false,
                false,
                true,
                new Origin("root", "token", "", ""),
                Optional.of(new VerifiedAccess.Anonymous()));
        assertThat(RestoreMessages.options(RestoreMessages.start(options))).isEqualTo(options);
    }
}
