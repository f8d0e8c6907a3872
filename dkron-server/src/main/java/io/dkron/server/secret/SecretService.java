package io.dkron.server.secret;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.SecretUse;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.secret.Secret;
import io.dkron.server.service.model.JobCatalog;
import io.dkron.server.service.route.LeaderRoute;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Sets, lists and deletes secrets of jobs. Tells no values. Safe for many threads. */
public final class SecretService {
    private final SecretDirectory directory;
    private final JobCatalog jobs;
    private final LeaderRoute leader;
    private final InstantSource clock;

    public SecretService(SecretDirectory directory, JobCatalog jobs, LeaderRoute leader, InstantSource clock) {
        this.directory = Objects.requireNonNull(directory, "directory");
        this.jobs = Objects.requireNonNull(jobs, "jobs");
        this.leader = Objects.requireNonNull(leader, "leader");
        this.clock = Objects.requireNonNull(clock, "clock");
    }

    /**
     * A secret without its value.
     *
     * @param usedBy names of the jobs that refer to it
     * @param trouble why this server cannot open it; empty if it can
     */
    public record Listed(Secret secret, List<String> usedBy, String trouble) {}

    /** All secrets by name. */
    public List<Listed> all() {
        Map<String, List<String>> users = new TreeMap<>();
        jobs.all().forEach(each -> {
            JobDefinition job = each.job().definition();
            SecretUse.names(job)
                    .forEach(name -> users.computeIfAbsent(name, n -> new ArrayList<>())
                            .add(job.name().value()));
        });
        return directory.all().stream()
                .map(secret -> new Listed(secret, users.getOrDefault(secret.name(), List.of()), trouble(secret)))
                .toList();
    }

    private String trouble(Secret secret) {
        try {
            directory.box().open(secret);
            return "";
        } catch (CannotOpenException e) {
            return e.getMessage();
        }
    }

    public boolean exists(String name) {
        return directory.find(name).isPresent();
    }

    /**
     * Stores a secret, sealed with the present key. What is empty stays as it is.
     *
     * @param jobs which jobs may refer to it; an empty list for all
     * @param callers see {@link Secret#callers}
     * @throws CannotOpenException if there is no key, or if the value that is to stay cannot be opened
     */
    public CompletionStage<Outcome> set(
            Request request,
            String name,
            Optional<String> value,
            Optional<List<String>> jobs,
            Optional<List<String>> callers)
            throws CannotOpenException {
        Optional<Secret> before = directory.find(name);
        String text = value.isPresent() || before.isEmpty()
                ? value.orElseThrow()
                : directory.box().open(before.get());
        SecretBox.Sealed sealed = directory.box().seal(name, text);
        Instant changed = value.isPresent() ? clock.instant() : before.get().changed();
        Secret secret = new Secret(
                name,
                sealed.text(),
                sealed.key(),
                jobs.or(() -> before.map(Secret::jobs)).orElse(List.of()),
                callers.or(() -> before.map(Secret::callers)).orElse(List.of()),
                changed,
                value.isPresent() ? request.caller().name() : before.get().changedBy());
        Optional<String> replaces = value.isPresent() && jobs.isPresent() && callers.isPresent()
                ? Optional.empty()
                : before.map(Secret::sealed);
        return change(
                request,
                RecordChange.of(StoredKinds.SECRETS, name, Optional.of(secret)).onlyIf(replaces, false));
    }

    /** Deletes a secret, unless a job refers to it. */
    public CompletionStage<Outcome> delete(Request request, String name) {
        return change(request, RecordChange.of(StoredKinds.SECRETS, name, Optional.empty()));
    }

    private CompletionStage<Outcome> change(Request request, RecordChange<Secret> change) {
        return leader.ask(request, now -> new Event.ChangeRecord(now, request, change));
    }
}
