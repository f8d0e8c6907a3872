package io.dkron.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.KubernetesConfig;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class JobFactoryTest {
    @Test
    void aPodGetsOnlyItsOwnFolderOfTheClaimAndSharedMemory() {
        RunOrder order = new RunOrder(
                        new ExecutionId(1, "n1"),
                        new RunKey("uid", "due:1", "n1", 1),
                        new JobName("step"),
                        1,
                        "kubernetes",
                        new TreeMap<>(Map.of("image", "app", "shm_size", "1Gi")),
                        Optional.empty(),
                        Instant.EPOCH)
                .with(RunVariables.NONE.with(RunVariables.WORKSPACE, "/mnt/workspaces/0a"));

        PodSpec pod = new JobFactory(
                        order,
                        KubernetesConfig.parse(order.config()).orThrow(),
                        Duration.ofSeconds(5),
                        Optional.empty(),
                        "scratch")
                .create(Optional.empty(), Instant.EPOCH)
                .getSpec()
                .getTemplate()
                .getSpec();

        Container main = pod.getContainers().getFirst();
        assertThat(main.getEnv()).contains(new EnvVar("DKRON_WORKSPACE", "/dkron-workspace", null));
        assertThat(main.getVolumeMounts())
                .extracting(VolumeMount::getName, VolumeMount::getMountPath, VolumeMount::getSubPath)
                .containsExactly(
                        tuple(pod.getVolumes().get(0).getName(), "/dkron-workspace", "0a"),
                        tuple(pod.getVolumes().get(1).getName(), "/dev/shm", null));
        assertThat(pod.getVolumes().get(0).getPersistentVolumeClaim().getClaimName())
                .isEqualTo("scratch");
        assertThat(pod.getVolumes().get(1).getEmptyDir().getMedium()).isEqualTo("Memory");
        assertThat(pod.getVolumes().get(1).getEmptyDir().getSizeLimit()).isEqualTo(new Quantity("1Gi"));
    }
}
