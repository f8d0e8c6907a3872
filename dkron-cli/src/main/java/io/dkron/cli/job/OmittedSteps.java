package io.dkron.cli.job;

import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.core.chain.StepReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Names the steps that did not run, although they do not keep a chain run from succeeding. Stateless. */
final class OmittedSteps {
    private OmittedSteps() {}

    /** The end of a closing line, such as {@code ; deferred: revenue}; empty if there are none. */
    static String describe(List<Map<String, Object>> runs) {
        return part(
                        runs,
                        "disabled or inactive",
                        (run, job) -> Fields.text(job, "reason").equals(StepReason.INACTIVE))
                + part(runs, "deferred", (run, job) -> Fields.text(job, "state").equals("deferred"))
                + part(runs, "not reached", OmittedSteps::isBlockedElsewhere);
    }

    /** Whether the chain run succeeded and left out no job that is switched off. Only a join can be missing then. */
    static boolean lacksOnlyJoins(Map<String, Object> run) {
        return Fields.text(run, "state").equals("success")
                && ChainRunFollower.jobs(run).stream()
                        .noneMatch(job -> Fields.text(job, "reason").equals(StepReason.INACTIVE));
    }

    /** The chain run shows no failure for an independent parent. */
    private static boolean isBlockedElsewhere(Map<String, Object> run, Map<String, Object> job) {
        String reason = Fields.text(job, "reason");
        return reason.equals(StepReason.INDEPENDENT_PARENT)
                || (reason.equals(StepReason.CONDITION)
                        && !ChainRunFollower.jobs(run).stream()
                                .map(each -> Fields.text(each, "name"))
                                .toList()
                                .containsAll(Fields.strings(job, "blocked_by")));
    }

    private static String part(
            List<Map<String, Object>> runs,
            String label,
            BiPredicate<Map<String, Object>, Map<String, Object>> wanted) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        runs.stream()
                .flatMap(run -> ChainRunFollower.jobs(run).stream().filter(job -> wanted.test(run, job)))
                .forEach(job -> counts.merge(Fields.text(job, "name"), 1, Integer::sum));
        List<String> names = new ArrayList<>();
        counts.forEach((name, count) -> names.add(
                count == runs.size() ? name : name + " (in " + count + " of " + runs.size() + " chain runs)"));
        return names.isEmpty() ? "" : "; " + label + ": " + Safe.text(String.join(", ", names));
    }
}
