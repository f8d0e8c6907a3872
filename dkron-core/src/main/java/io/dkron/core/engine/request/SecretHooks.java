package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Members;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.SecretUse;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.problem.Problem;
import io.dkron.core.secret.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps jobs within the scopes of their secrets, and gives the outcomes that the API of secrets has. */
public final class SecretHooks implements RecordHooks<Secret> {
    private final Members members;

    public SecretHooks(Members members) {
        this.members = members;
    }

    @Override
    public StoredKind<Secret> kind() {
        return StoredKinds.SECRETS;
    }

    @Override
    public Optional<Outcome> refuse(RecordChange<Secret> change, Optional<Secret> before, List<JobEntry> users) {
        if (change.value().isEmpty() && before.isEmpty()) {
            return Optional.of(new Outcome.AccessRefused("there is no secret " + change.name()));
        }
        return change.value()
                .filter(secret -> !before.equals(change.value()) && change.appliesTo(before))
                .map(secret -> users.stream()
                        .filter(job -> !secret.serves(job.definition()))
                        .toList())
                .filter(outside -> !outside.isEmpty())
                .map(outside -> new Outcome.AccessRefused("the secret " + change.name() + " is used by other jobs too: "
                        + RecordRequests.names(outside)));
    }

    @Override
    public Outcome translate(Outcome outcome) {
        return switch (outcome) {
            case Outcome.RecordInUse used ->
                new Outcome.AccessRefused("the secret " + used.name() + " is used by " + used.jobs());
            case Outcome.RecordChanged changed ->
                new Outcome.AccessRefused(
                        "somebody else changed the secret " + changed.name() + " at the same time; try again");
            default -> outcome.done() ? new Outcome.AccessChanged() : outcome;
        };
    }

    /** Which secrets of the job do not exist, are for other jobs, or may not be used by the caller who saves it. */
    @Override
    public List<Problem> problems(JobDefinition job, Caller caller, Map<String, Secret> secrets) {
        List<Problem> problems = new ArrayList<>();
        // To a plug-in named docker or kubernetes the same keys may mean something else.
        boolean forPlugin = ContainerConfig.isContainerExecutor(job.executor())
                && members.all().stream().noneMatch(member -> member.hasBuiltIn(job.executor()));
        SecretUse.byKey(job.executor(), job.executorConfig())
                .forEach((key, names) -> names.forEach(name -> fault(name, secrets.get(name), job, caller)
                        .filter(message -> !forPlugin || secrets.containsKey(name))
                        .ifPresent(message -> problems.add(new Problem("executor_config." + key, message)))));
        job.get(JobFields.HOOK)
                .flatMap(hook -> fault(hook.secret(), secrets.get(hook.secret()), job, caller))
                .ifPresent(message -> problems.add(new Problem("hook.secret", message)));
        return problems;
    }

    private static Optional<String> fault(String name, Secret secret, JobDefinition job, Caller caller) {
        if (secret == null) {
            return Optional.of("there is no secret " + name + "; an admin can set it by: dkron secret set " + name);
        }
        if (!secret.serves(job)) {
            return Optional.of("the secret " + name + " is for other jobs than this one");
        }
        // A caller who may not edit the job only validates it, for somebody else to save.
        if (caller.may(Role.EDIT, job) && !secret.isAvailableTo(caller, job)) {
            return Optional.of("the secret " + name + " is not available to " + caller.name()
                    + (secret.jobs().isEmpty()
                            ? ", since it has no scope"
                            : ", whose grant does not lie within its scope")
                    + "; an admin can allow it by: dkron secret set " + name + " --keep-value"
                    + Stream.concat(secret.callers().stream(), Stream.of(caller.name()))
                            .map(each -> " --caller " + ServerSaveRule.quoted(each))
                            .collect(Collectors.joining()));
        }
        return Optional.empty();
    }
}
