package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.SafeDefaults;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron job delete}. */
@Command(name = "delete", description = "Delete jobs or pipelines, and their executions. Asks first on a terminal.")
final class JobDeleteCommand extends ApiCommand {
    @Parameters(arity = "1..*", paramLabel = "<job>")
    private List<String> names;

    @Option(names = "--cascade", description = "also delete their dependents")
    private boolean cascade;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    JobDeleteCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Map<String, List<String>> followers = new LinkedHashMap<>();
        names.forEach(name -> followers.put(name, followersToDelete(api, name)));
        String what = String.join(
                ", ",
                Stream.concat(names.stream(), followers.values().stream().flatMap(List::stream))
                        .distinct()
                        .toList());
        if (!yes
                && surroundings().terminal().person()
                && !agrees("Delete " + Safe.text(what) + " and all executions?")) {
            err().println("nothing was deleted");
            return FAILED;
        }
        int code = OK;
        Set<String> deleted = new HashSet<>();
        for (String name : names) {
            if (deleted.contains(name)) {
                continue;
            }
            try {
                List<String> listed = followers.get(name).stream()
                        .filter(each -> !deleted.contains(each))
                        .toList();
                // With the count, the server deletes no more than was listed.
                api.ask(Call.delete(Call.job(
                                name,
                                listed.isEmpty()
                                        ? (cascade ? "?cascade=true" : "")
                                        : "?cascade=true&followers=" + listed.size())))
                        .warnings()
                        .forEach(warning -> err().println("warning: " + Safe.text(warning)));
                Stream.concat(Stream.of(name), listed.stream())
                        .filter(deleted::add)
                        .forEach(each -> out().println(Safe.text(each) + " deleted"));
            } catch (ApiException e) {
                if (e.status() == 0) {
                    throw e; // no answer: the next job would fail too
                }
                // The server's message names the API's parameter instead of our flag.
                failed(name + ": " + e.getMessage().replace("?cascade=true", "--cascade"));
                code = FAILED;
            }
        }
        return code;
    }

    /** All jobs below it with {@code --cascade}, and else the steps of a pipeline. */
    private List<String> followersToDelete(ApiClient api, String name) {
        boolean mayHaveSome = cascade
                || api.find(Call.get(Call.job(name, "")))
                        .filter(job -> SafeDefaults.isHead(job.object()))
                        .isPresent();
        if (!mayHaveSome) {
            return List.of();
        }
        Map<String, Map<String, Object>> jobs = new HashMap<>();
        api.each(Call.get("/v1/jobs?pipeline=" + Call.encoded(name)), job -> jobs.put(Fields.text(job, "name"), job));
        Function<String, List<String>> dependents =
                each -> Fields.strings(jobs.getOrDefault(each, Map.of()), "dependent_jobs");
        List<String> below = Lineage.reachable(dependents.apply(name), dependents).stream()
                .sorted()
                .toList();
        List<String> others = below.stream()
                .filter(each -> !name.equals(Fields.texts(jobs.getOrDefault(each, Map.of()), "metadata")
                        .get(PipelineHead.KEY)))
                .toList();
        if (!cascade && !others.isEmpty()) {
            throw new IllegalStateException("other jobs follow the pipeline " + name + ": " + String.join(", ", others)
                    + "; change or delete them first, or delete them too with --cascade");
        }
        return below;
    }
}
