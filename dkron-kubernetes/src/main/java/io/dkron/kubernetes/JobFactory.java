package io.dkron.kubernetes;

import io.dkron.agent.container.ContainerCommand;
import io.dkron.core.access.KubernetesPolicy;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.ParameterUse;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes the Job of a run. It is suspended, so creating it starts nothing (protocol P49). Pure. */
record JobFactory(
        RunOrder order,
        KubernetesConfig config,
        Duration killGrace,
        Optional<String> traceParent,
        String workspaceVolume) {
    private static final String DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";
    private static final String RESULT_FILE = "/dev/dkron-result";
    private static final String PAYLOAD_FILE = "/dkron-payload.json";
    private static final String PAYLOAD_VOLUME = "dkron-payload";

    /** For a Job whose result no node collects. */
    private static final Duration KEEP_FINISHED = Duration.ofDays(7);

    /** The node enforces the timeout. Kubernetes does so this much later, in case no node follows the Job. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(30);

    /** A template that was copied from a pod has the labels of that pod's Job. */
    private static final Pattern RESERVED =
            Pattern.compile("(dkron\\.io|batch\\.kubernetes\\.io)/.*|controller-uid|job-name");

    /**
     * By these, Argo CD, Flux, Helm and {@code kubectl apply --prune} recognise their own objects, and delete one that has no owner
     * and is not in their source. The pod has an owner and keeps them, since network policies select it by such labels.
     */
    private static final Pattern TRACKING = Pattern.compile(
            "app\\.kubernetes\\.io/instance|kubectl\\.kubernetes\\.io/last-applied-configuration"
                    + "|(argocd\\.argoproj\\.io|(.*\\.)?fluxcd\\.io|(meta\\.)?helm\\.sh|applyset\\.kubernetes\\.io)/.*");

    /** Argo CD can be set to track by any other label, which only its own settings name. */
    private static final Map<String, String> NOT_FOR_ARGO_CD = Map.of(
            "argocd.argoproj.io/compare-options", "IgnoreExtraneous",
            "argocd.argoproj.io/sync-options", "Prune=false,Delete=false");

    Job create(Optional<JobTemplateSpec> template, Instant accepted) {
        PodTemplateSpec pod = template.map(
                        found -> new PodTemplateSpecBuilder(found.getSpec().getTemplate()).build())
                .orElseGet(this::unprivilegedPod);
        pod.setMetadata(metadata(Optional.ofNullable(pod.getMetadata())));
        pod.getSpec().setRestartPolicy("Never");
        String named = pod.getMetadata().getAnnotations().get(DEFAULT_CONTAINER);
        List<Container> containers = pod.getSpec().getContainers();
        Container main = containers.stream()
                .filter(each -> each.getName().equals(named))
                .findFirst()
                .orElse(containers.get(0));
        configure(main);
        if (order.variables().isTask()) {
            mountPayload(pod.getSpec(), main);
        }
        workspace()
                .ifPresent(folder -> mount(
                        pod.getSpec(),
                        main,
                        new VolumeBuilder()
                                .withName("dkron-workspace")
                                .withNewPersistentVolumeClaim(workspaceVolume, false)
                                .build(),
                        new VolumeMountBuilder()
                                .withMountPath(ContainerConfig.WORKSPACE_PATH)
                                .withSubPath(folder)));
        config.sharedMemory()
                .ifPresent(bytes -> mount(
                        pod.getSpec(),
                        main,
                        new VolumeBuilder()
                                .withName("dkron-shm")
                                .withNewEmptyDir()
                                .withMedium("Memory")
                                .withSizeLimit(quantity(bytes))
                                .endEmptyDir()
                                .build(),
                        new VolumeMountBuilder().withMountPath("/dev/shm")));
        return new JobBuilder()
                .withNewMetadataLike(jobMetadata(template))
                .withName(name())
                .addToLabels(RunJob.STARTED, "false")
                .addToAnnotations(RunJob.annotations(order, main.getName(), accepted, config.startTimeout()))
                .endMetadata()
                .withNewSpec()
                .withSuspend(true)
                .withBackoffLimit(0)
                .withTtlSecondsAfterFinished((int) KEEP_FINISHED.toSeconds())
                .withActiveDeadlineSeconds(order.timeout()
                        .map(limit -> Math.min(
                                Integer.MAX_VALUE, limit.plus(DEADLINE_MARGIN).toSeconds()))
                        .orElse(null))
                .withTemplate(pod)
                .endSpec()
                .build();
    }

    /** The name of its folder on the volume. */
    private Optional<String> workspace() {
        return Optional.ofNullable(order.variables().run().get(RunVariables.WORKSPACE))
                .map(path -> Path.of(path).getFileName().toString());
    }

    private static Quantity quantity(long bytes) {
        return new Quantity(bytes % 1024 == 0 ? bytes / 1024 + "Ki" : Long.toString(bytes));
    }

    private String name() {
        return KubernetesJobNames.of(order.job(), order.key());
    }

    private PodTemplateSpec unprivilegedPod() {
        return new PodTemplateSpecBuilder()
                .withNewSpec()
                .withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false)
                .withTerminationGracePeriodSeconds(
                        Math.max(1, killGrace.toSeconds())) // with 0, the pod is deleted before it has ended
                .addNewContainer()
                .withName("main")
                .withNewSecurityContext()
                .withAllowPrivilegeEscalation(false)
                .withNewSeccompProfile()
                .withType("RuntimeDefault")
                .endSeccompProfile()
                .endSecurityContext()
                .endContainer()
                .endSpec()
                .build();
    }

    private ObjectMeta jobMetadata(Optional<JobTemplateSpec> template) {
        ObjectMeta metadata = metadata(template.map(JobTemplateSpec::getMetadata));
        metadata.getLabels().keySet().removeIf(TRACKING.asMatchPredicate());
        metadata.getLabels().put("app.kubernetes.io/managed-by", "dkron");
        metadata.getAnnotations().keySet().removeIf(TRACKING.asMatchPredicate());
        metadata.getAnnotations().putAll(NOT_FOR_ARGO_CD);
        return metadata;
    }

    private ObjectMeta metadata(Optional<ObjectMeta> template) {
        return new ObjectMetaBuilder()
                .addToLabels(inherited(template.map(ObjectMeta::getLabels)))
                .addToAnnotations(inherited(template.map(ObjectMeta::getAnnotations)))
                .addToLabels(RunJob.RUN, KubernetesJobNames.runId(order.key()))
                .addToLabels(RunJob.JOB, RunJob.labelOf(order.job()))
                .build();
    }

    private static Map<String, String> inherited(Optional<Map<String, String>> template) {
        Map<String, String> values = new TreeMap<>(template.orElse(Map.of()));
        values.keySet().removeIf(RESERVED.asMatchPredicate());
        return values;
    }

    private void configure(Container main) {
        if (!config.image().isEmpty()) {
            main.setImage(config.image());
        }
        if (config.shell()) {
            main.setCommand(
                    literal(ContainerCommand.scriptWithoutInit(config.command().get(0))));
            main.setArgs(List.of());
        } else if (!config.command().isEmpty()) {
            main.setCommand(List.of()); // the image's entrypoint stays, as for the executor docker
            main.setArgs(literal(
                    ParameterUse.words(config.command(), order.variables().params())));
        }
        main.setEnv(environment(main.getEnv()));
        main.setRestartPolicy(null);
        main.setRestartPolicyRules(List.of());
        main.setTerminationMessagePath(RESULT_FILE);
        main.setTerminationMessagePolicy("File");
        Map<String, Quantity> resources = new TreeMap<>();
        config.memory().ifPresent(bytes -> resources.put("memory", quantity(bytes)));
        config.nanoCpus().ifPresent(nanos -> resources.put("cpu", new Quantity(nanos / 1_000_000 + "m")));
        main.setResources(new ResourceRequirementsBuilder(main.getResources())
                .addToLimits(resources)
                .addToRequests(resources)
                .build());
    }

    /** The template's variables come last, so that they can refer to the run's. */
    private List<EnvVar> environment(List<EnvVar> template) {
        Map<String, EnvVar> all = new LinkedHashMap<>();
        BiConsumer<String, String> set = (name, value) -> all.put(name, new EnvVar(name, literal(value), null));
        order.variables().environment().forEach(set);
        workspace().ifPresent(_ -> set.accept(RunVariables.WORKSPACE, ContainerConfig.WORKSPACE_PATH));
        all.remove(KubernetesPolicy.CHECKED); // the leader sets it for agents of 1.0.0
        traceParent.ifPresent(span -> set.accept("TRACEPARENT", span));
        if (order.variables().isTask()) {
            set.accept(RunVariables.PAYLOAD, PAYLOAD_FILE);
        }
        new RunSecret(order, config)
                .keysByVariable()
                .forEach((name, key) -> all.put(
                        name,
                        new EnvVarBuilder()
                                .withName(name)
                                .withNewValueFrom()
                                .withNewSecretKeyRef(key, name(), false)
                                .endValueFrom()
                                .build()));
        set.accept("ENV_JOB_NAME", order.job().value());
        set.accept(RunVariables.RESULT, RESULT_FILE);
        set.accept(RunVariables.RETRY, RESULT_FILE);
        return Stream.concat(
                        all.values().stream(),
                        template.stream().filter(variable -> !all.containsKey(variable.getName())))
                .toList();
    }

    private void mountPayload(PodSpec pod, Container main) {
        mount(
                pod,
                main,
                new VolumeBuilder()
                        .withName(PAYLOAD_VOLUME)
                        .withNewSecret()
                        .withSecretName(name())
                        .addNewItem()
                        .withKey(RunSecret.PAYLOAD)
                        .withPath(RunSecret.PAYLOAD)
                        .endItem()
                        .endSecret()
                        .build(),
                new VolumeMountBuilder()
                        .withMountPath(PAYLOAD_FILE)
                        .withSubPath(RunSecret.PAYLOAD)
                        .withReadOnly(true));
    }

    /** In place of what the template mounts at that path. */
    private static void mount(PodSpec pod, Container main, Volume volume, VolumeMountBuilder mount) {
        pod.setVolumes(
                Stream.concat(pod.getVolumes().stream(), Stream.of(volume)).toList());
        main.setVolumeMounts(Stream.concat(
                        main.getVolumeMounts().stream()
                                .filter(other -> !mount.getMountPath().equals(other.getMountPath())),
                        Stream.of(mount.withName(volume.getName()).build()))
                .toList());
    }

    private static List<String> literal(List<String> words) {
        return words.stream().map(JobFactory::literal).toList();
    }

    /** The kubelet would replace {@code $(NAME)} by a variable, which may be a secret. It reduces {@code $$} to {@code $}. */
    private static String literal(String text) {
        return text.replace("$", "$$");
    }
}
