package io.dkron.agent.container;

import io.dkron.agent.log.VisibleText;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.ContainerConfig.PullPolicy;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.job.SecretUse;
import io.dkron.core.time.GoDuration;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * The steps of a run until its container starts: pull, create, start. A step may return without progress; its caller looks
 * at the engine again before the next one. For the run's thread.
 */
final class ContainerStarter {
    private static final Logger LOG = System.getLogger(ContainerStarter.class.getName());
    private static final String VOLUME_IN_USE = "another container has a volume above or below one of this job's,"
            + " and the upper one is writable; the node's log names it";
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration HELPER_TIMEOUT = Duration.ofMinutes(1);
    /** Engines pass on the registry's words, but not its status. */
    private static final Pattern REFUSED = Pattern.compile("(?i)auth|denied|forbidden|login|credential|\\b40[13]\\b");

    private final ContainerHost host;
    private final RunContext context;
    private final ContainerConfig config;
    private final EngineApi engine;
    private final RunControl control;
    private final String name;
    private boolean hasImage;
    private boolean loginFailed;
    private Optional<EngineTraits> learnedTraits = Optional.empty();
    private String obstacle = "";
    private Optional<String> lastRival = Optional.empty();

    ContainerStarter(
            ContainerHost host, RunContext context, ContainerConfig config, EngineApi engine, RunControl control) {
        this.host = host;
        this.context = context;
        this.config = config;
        this.engine = engine;
        this.control = control;
        this.name = ContainerLabels.name(host.node(), context.order());
    }

    /** Notes what keeps the container from starting, for the error at a timeout. */
    void heldUpBy(String why) {
        obstacle = why;
    }

    void checkStartTimeout() throws RunFailure {
        if (timeLeft().isNegative()) {
            throw RunFailure.notStarted(
                    "not started within " + GoDuration.format(config.startTimeout()) + " (start_timeout)" + obstacle());
        }
    }

    /** What has kept the container from starting, as the end of an error; empty if nothing is known. */
    String obstacle() {
        return obstacle.isEmpty() ? "" : ": " + obstacle;
    }

    private Duration timeLeft() {
        return config.startTimeout().minus(control.elapsed());
    }

    /** The next step while there is no container. */
    void create() throws RunFailure, EngineException, InterruptedException {
        RunOrder order = context.order();
        Optional<String> missing = SecretUse.missingForContainer(order.config(), order.secrets());
        if (missing.isPresent()) {
            throw RunFailure.notStarted(missing.get());
        }
        String network = network();
        List<Volume> volumes = host.mounts().resolve(config.volumes());
        if (!hasImage) {
            hasImage = provideImage();
        } else if (hasRival(volumes)) {
            backOff();
        } else {
            EngineJson image = engine.image(config.image().toString())
                    .orElseThrow(() -> RunFailure.notStarted("no such image: " + config.image()));
            try {
                engine.create(
                        name, new ContainerDescription(context, config, image, traits()).json(host, volumes, network));
            } catch (EngineException e) {
                if (e.isNameTaken()) {
                    heldUpBy(e.getMessage()); // an earlier request of this run is still at work
                    control.pause(RETRY_PAUSE);
                } else if (!adaptTo(e)) {
                    throw e;
                }
            }
        }
    }

    private EngineTraits traits() {
        return learnedTraits.orElseGet(engine::traits);
    }

    /** @return whether a container that is created anew can avoid this refusal */
    private boolean adaptTo(EngineException refusal) {
        Optional<EngineTraits> next = traits().after(refusal.getMessage());
        if (next.isEmpty()) {
            return false;
        }
        if (traits().hasInit() && !next.get().hasInit()) {
            LOG.log(
                    Level.WARNING,
                    "container runs without an init; install catatonit or docker-init container={0} cause={1}",
                    name,
                    VisibleText.quoted(refusal.getMessage()));
        }
        learnedTraits = next;
        return true;
    }

    private String network() throws RunFailure {
        List<String> networks = host.policy().networks();
        if (config.network().isEmpty()) {
            return networks.stream().findFirst().orElse("none");
        }
        if (!networks.contains(config.network())) {
            throw RunFailure.notStarted("the network " + EngineTransport.oneLine(config.network())
                    + " is not among this node's container-networks " + networks);
        }
        return config.network();
    }

    /** @return false if the run must end before the image is there */
    private boolean provideImage() throws RunFailure, EngineException, InterruptedException {
        if (config.pull() != PullPolicy.ALWAYS
                && engine.image(config.image().toString()).isPresent()) {
            return true;
        }
        if (config.pull() == PullPolicy.NEVER) {
            throw RunFailure.notStarted("no such image: " + config.image() + " is not on this node, and pull is never");
        }
        BackgroundTransfer pull =
                new BackgroundTransfer(engine.pull(config.image(), login()), host.threads(), control::wake);
        heldUpBy("still pulling " + config.image());
        context.describe(RunDetails.PHASE, "pulling");
        try {
            while (!pull.isDone()) {
                if (timeLeft().isNegative() || control.stopWanted().isPresent()) {
                    return false;
                }
                control.pause(timeLeft());
            }
            pull.join();
            heldUpBy("");
            return true;
        } catch (EngineException e) {
            if (e.isUnanswered()) {
                throw e;
            }
            throw RunFailure.notStarted("cannot pull " + config.image() + ": " + e.getMessage() + loginHint(e));
        } finally {
            pull.abort(); // the engine gives up a pull when its connection closes
            context.describe(RunDetails.PHASE, "");
        }
    }

    private String loginHint(EngineException refusal) {
        String hint = REFUSED.matcher(refusal.getMessage()).find()
                ? "; to log in, set or correct the job's registry_secret or the node's container-docker-config"
                : "";
        return loginFailed ? hint + "; the node's login could not be read, see its log" : hint;
    }

    /** As in Docker, a broken helper does not keep public images from being pulled. */
    private Optional<EngineApi.Login> nodeLogin(Path dockerConfig) throws InterruptedException {
        String registry = config.image().registry();
        try {
            return new DockerLogins(dockerConfig, "docker-credential-", control, host.threads())
                    .find(registry, Collections.min(List.of(HELPER_TIMEOUT, timeLeft())));
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "no login read from container-docker-config registry={0} cause={1}",
                    registry,
                    VisibleText.quoted(e.toString()));
            loginFailed = true;
            return Optional.empty();
        }
    }

    private Optional<EngineApi.Login> login() throws RunFailure, InterruptedException {
        if (config.registrySecret().isEmpty()) {
            Optional<Path> dockerConfig = host.policy().dockerConfig();
            return dockerConfig.isPresent() ? nodeLogin(dockerConfig.get()) : Optional.empty();
        }
        String[] parts = context.order()
                .secrets()
                .byName()
                .get(config.registrySecret())
                .strip()
                .split(":", 2);
        if (parts.length < 2) {
            throw RunFailure.notStarted("the secret " + config.registrySecret() + " must hold user:password");
        }
        return Optional.of(new EngineApi.Login(parts[0], parts[1]));
    }

    /** The next step for a container that was never asked to start. */
    void start(InspectedContainer container, RunRecord record)
            throws RunFailure, EngineException, InterruptedException {
        network(); // the node may have restarted with other settings
        List<String> writable = ContainerLabels.writableMounts(container.labels());
        List<String> sources = ContainerLabels.mounts(container.labels());
        if (hasRival(sources.stream()
                .map(source -> new Volume(source, "", writable.contains(source)))
                .toList())) {
            engine.remove(name); // or the rival might wait for this one in turn
            backOff();
            return;
        }
        host.mounts().verify(sources); // only now: a rival may have ended a moment ago
        Optional<byte[]> payload = context.order().variables().payloadFile();
        if (payload.isPresent()) { // not in create(): the node may have ended right after that request
            engine.putFile(container.id(), ContainerDescription.PAYLOAD_FILE, payload.get());
        }
        record.startRequested(true);
        try {
            engine.start(container.id());
        } catch (EngineException e) {
            if (e.isUnanswered()
                    || engine.inspect(name)
                            .filter(InspectedContainer::neverStarted)
                            .isEmpty()) {
                throw e;
            }
            if (!adaptTo(e)) { // Docker looks for its init only now
                throw RunFailure.notStarted("cannot start the container: " + e.getMessage());
            }
            record.startRequested(false);
            engine.remove(name);
        }
    }

    private boolean hasRival(List<Volume> volumes) throws EngineException {
        Optional<String> rival = volumes.isEmpty()
                ? Optional.empty()
                : MountGuard.rival(name, volumes, engine.list(ContainerLabels.NODE));
        if (rival.isPresent() && !rival.equals(lastRival)) {
            LOG.log(Level.INFO, "container waits for a volume container={0} other={1}", name, rival.get());
        }
        lastRival = rival;
        // The rival's name contains that of its job, which readers of this execution may not be allowed to see.
        heldUpBy(rival.isPresent() ? VOLUME_IN_USE : "");
        context.describe(RunDetails.PHASE, rival.isPresent() ? "waiting-for-volume" : "");
        return rival.isPresent();
    }

    /** For a random time, so that two rivals do not meet again. */
    private void backOff() throws InterruptedException {
        control.pause(RETRY_PAUSE.plusMillis(ThreadLocalRandom.current().nextInt(1_000)));
    }
}
