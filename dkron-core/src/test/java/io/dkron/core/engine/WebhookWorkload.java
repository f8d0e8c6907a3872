package io.dkron.core.engine;

import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Profile;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.secret.Secret;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Sends verified deliveries, and repeats them (protocol P33). */
final class WebhookWorkload implements Workload {
    /** Holds the id of the request, by which a checker finds the runs of a delivery. */
    static final String PARAMETER = "delivery";

    private static final JobDefinition TEMPLATE = JobJson.parse(
                    """
        {"name":"a","schedule":"@manually","executor":"shell","params":{"delivery":{"default":"none"}},
         "hook":{"secret":"hook","verify":"github","params":{"delivery":"/id"}}}
        """.getBytes(StandardCharsets.UTF_8), JobJson.Reading.of(Profile.V4, name -> false))
            .definition();
    private static final JobHook HOOK = TEMPLATE.get(JobFields.HOOK).orElseThrow();

    private final SimulatedCluster cluster;
    private final Simulation simulation;

    WebhookWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
    }

    @Override
    public void setUp() {
        Optional<Secret> secret =
                Optional.of(new Secret(HOOK.secret(), "c2VhbGVk", "k1", List.of(), Simulation.START, ""));
        cluster.sendAndWait((now, request) ->
                new Event.ChangeRecord(now, request, RecordChange.of(StoredKinds.SECRETS, HOOK.secret(), secret)));
    }

    @Override
    public void configure(JobDefinition.Builder job) {
        if (simulation.oneIn(2)) {
            job.set(JobFields.HOOK, Optional.of(HOOK)).set(JobFields.PARAMS, TEMPLATE.get(JobFields.PARAMS));
        }
    }

    @Override
    public void occupy() {
        act();
    }

    @Override
    public void act() {
        cluster.anyJob(job -> job.isSet(JobFields.HOOK)).ifPresent(job -> {
            Request request = Request.system(cluster.uid(), true);
            cluster.sendRepeatedly(now -> new Event.DeliverHook(
                    now,
                    request,
                    job.name(),
                    job.state().uid(),
                    HOOK.secret(),
                    new HookDelivery(now, cluster.uid(), "::1", HookDelivery.Result.STARTED, "", OptionalLong.empty()),
                    Map.of(PARAMETER, request.id())));
        });
    }
}
