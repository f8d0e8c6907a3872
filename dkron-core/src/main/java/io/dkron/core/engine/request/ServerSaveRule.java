package io.dkron.core.engine.request;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.NodeLimit;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.NodeFilter;
import io.dkron.core.engine.state.Members;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.problem.Problem;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps the jobs of limited editors off the servers, where a job can read the keys of the cluster, unless a grant allows
 * servers.
 *
 * <p>A job that selects a server today is refused, since running it on fewer nodes may not be what its author wants. Any
 * other job is stored with the tag {@code dkron_server=false}. That changes nothing today, and keeps the job off a server
 * that joins or gets other tags later, under a leader of any version. Pure.
 */
public record ServerSaveRule(Members members, AccessRequests accounts) {
    private static final NodeFilter ALL_REGIONS = new NodeFilter("", Map.of());
    private static final String AGENTS = "false";

    /** Why the caller cannot save this job. */
    Optional<Problem> problem(JobDefinition job, Caller caller) {
        if (!applies(job, caller)) {
            return Optional.empty();
        }
        Optional<String> selected = members.all().stream()
                .filter(node -> node.server() && node.status() != MemberStatus.LEFT && ALL_REGIONS.matches(node, job))
                .map(server -> "the server " + server.name())
                .findFirst()
                .or(() -> asksForServers(job) ? Optional.of("a server") : Optional.empty());
        return selected.map(server -> new Problem(
                "tags",
                "the job can run on " + server + ", where it could read the cluster's keys. " + agentAdvice()
                        + "An admin can allow servers for " + caller.name() + " " + remedy(caller, job)));
    }

    /** The job as it is stored, if it has no {@link #problem}. */
    JobDefinition confined(JobDefinition job, Caller caller) {
        if (!applies(job, caller)) {
            return job;
        }
        SortedMap<String, String> tags = new TreeMap<>(job.tags());
        tags.putIfAbsent(Member.SERVER_TAG, AGENTS);
        return job.with().tags(tags).build();
    }

    private static boolean applies(JobDefinition job, Caller caller) {
        List<Grant> grants = caller.grantsToSave(job);
        // Without a grant, the caller only validates the job for somebody else to save.
        return !grants.isEmpty() && grants.stream().noneMatch(Grant::allowsServers) && job.runsOnNodes();
    }

    private static boolean asksForServers(JobDefinition job) {
        return !TargetSelector.value(job.tags().getOrDefault(Member.SERVER_TAG, AGENTS))
                .equals(AGENTS);
    }

    private String agentAdvice() {
        return members.all().stream().allMatch(Member::server)
                ? ""
                : "To run it only on agents, give it the tag " + Member.SERVER_TAG + "=" + AGENTS + ". ";
    }

    private String remedy(Caller caller, JobDefinition job) {
        Grant grant = caller.grantsToSave(job).get(0);
        NodeLimit wider = grant.nodes().withServers();
        String nodes = wider.tags().entrySet().stream()
                .map(tag -> " --nodes " + quoted(tag.getKey() + "=" + tag.getValue()))
                .collect(Collectors.joining());
        String[] kindAndName = caller.name().split(":", 2);
        if (kindAndName.length == 1) {
            return "by: dkron user change " + quoted(caller.name()) + nodes;
        } else if (kindAndName[0].equals("token")) {
            String name = quoted(kindAndName[1]);
            String roles = caller.grants().stream()
                    .map(each -> " --role " + quoted(each.on(NodeLimit.NONE).toString()))
                    .collect(Collectors.joining());
            String lifetime = accounts.find(new Account.Owner(Account.Kind.TOKEN, kindAndName[1]))
                    .flatMap(token -> token.expires().map(end -> Duration.between(token.created(), end)))
                    .map(time -> " --expires-in "
                            + GoDuration.format(time.plusMillis(500).truncatedTo(ChronoUnit.SECONDS)))
                    .orElse("");
            return "with a new token: dkron token revoke " + name + " && dkron token add " + name + roles + nodes
                    + lifetime;
        }
        return "by changing " + grant + " to " + grant.on(wider) + " in the setting "
                + (kindAndName[0].equals("cert") ? "http-client-grants" : "oidc-grants");
    }

    /** As one argument in a shell. */
    static String quoted(String word) {
        return word.matches("[\\w.@+=:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
