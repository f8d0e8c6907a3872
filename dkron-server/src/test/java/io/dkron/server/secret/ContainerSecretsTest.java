package io.dkron.server.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.SecretValues;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.secret.Secret;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.MemoryStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerSecretsTest {
    private static final Map<String, String> BUILT_IN = Map.of(Member.CONTAINERS_TAG, "true");

    private SecretDirectory secrets;

    @BeforeEach
    void storeASecretForBilling(@TempDir Path data) throws Exception {
        Keys keys = new Keys("k");
        RecordCache records = new RecordCache(keys, new MemoryStore(), StoredKinds.all());
        Map<String, String> given = Map.of(Setting.DATA_DIR.property(), data.toString());
        secrets = new SecretDirectory(
                records,
                Settings.from(key -> Optional.ofNullable(given.get(key))).orThrow(),
                () -> true);
        SecretBox.Sealed sealed = secrets.box().seal("hub", "ci:hunter22");
        Secret secret = new Secret("hub", sealed.text(), sealed.key(), List.of("billing-*"), Instant.EPOCH, "");
        records.applied(1, new Batch().put(StoredKinds.SECRETS.key(keys, "hub"), StoredKinds.SECRETS.write(secret)), 1);
    }

    private SecretValues sent(String job, Map<String, String> tags) {
        RunOrder order = new RunOrder(
                new ExecutionId(1, "a1"),
                new RunKey("uid", "due:1", "a1", 1),
                new JobName(job),
                1,
                "docker",
                new TreeMap<>(Map.of("registry_secret", "hub")),
                Optional.empty(),
                Instant.EPOCH);
        Member node = new Member("id", "a1", "127.0.0.1", 1, 2, false, new TreeMap<>(tags), MemberStatus.ALIVE, "");
        return secrets.filledForContainer(
                        order,
                        Optional.of(node),
                        Optional.of(JobDefinition.named(job).build()))
                .secrets();
    }

    @Test
    void theBuiltInExecutorGetsTheValues() {
        assertThat(sent("billing-day", BUILT_IN).byName()).isEqualTo(Map.of("hub", "ci:hunter22"));
    }

    @Test
    void aPluginGetsTheOrderWithoutSecrets() {
        assertThat(sent("billing-day", Map.of())).isEqualTo(SecretValues.NONE);
    }

    @Test
    void aJobThatAnOlderVersionSavedUncheckedGetsNoSecretOfOthers() {
        assertThat(sent("shop", BUILT_IN))
                .isEqualTo(new SecretValues(Map.of(), "the secret hub is for other jobs than this one"));
    }
}
