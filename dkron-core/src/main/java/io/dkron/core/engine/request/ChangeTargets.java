package io.dkron.core.engine.request;

import io.dkron.core.engine.ChangeTarget;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines what a request changes, from its declaration and the jobs before it is carried out (protocol P16). */
public final class ChangeTargets {
    /** A request that changes more is recorded as a change of everything of that kind, to keep its record small. */
    static final int MAX_RECORDED = 20;

    private final Jobs jobs;
    private final Removal removal;

    public ChangeTargets(Jobs jobs, Removal removal) {
        this.jobs = jobs;
        this.removal = removal;
    }

    /** What must not have changed if the request is late; no value if that is unknown for this kind of request. */
    Optional<List<ChangeTarget>> mustBeUnchanged(Event.Command asked) {
        if (asked instanceof Event.Save save && isStored(save)) {
            return Optional.of(List.of());
        }
        return CommandTypes.of(asked)
                .mustBeUnchanged(asked)
                .map(declared ->
                        Stream.concat(declared.stream(), dependents(asked)).toList());
    }

    /** A client that timed out may have sent the same save twice; neither undoes the other. */
    private boolean isStored(Event.Save save) {
        return !save.run()
                && jobs.find(save.definition().name())
                        .map(JobEntry::definition)
                        .filter(save.definition()::equals)
                        .isPresent();
    }

    /** The value of {@link io.dkron.core.engine.RequestRecord#alsoChanged}. */
    List<ChangeTarget> recorded(Event.Command asked) {
        List<ChangeTarget> all = Stream.concat(CommandTypes.of(asked).changes(asked).stream(), dependents(asked))
                .distinct()
                .toList();
        return all.size() > MAX_RECORDED ? List.of(all.get(0).all()) : all;
    }

    /** The jobs that a cascading deletion takes with it. */
    private Stream<ChangeTarget> dependents(Event.Command asked) {
        if (!(asked instanceof Event.Delete delete) || !delete.cascade()) {
            return Stream.empty();
        }
        return jobs.find(delete.job()).map(removal::family).orElse(List.of()).stream()
                .map(JobEntry::name)
                .filter(name -> !name.equals(delete.job()))
                .map(ChangeTarget::job);
    }
}
