package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.job.JobName;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.RerunAdvisor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The form of changed days in the API. It names only jobs that the advisor's caller may read. */
final class ChangedDayJson {
    private ChangedDayJson() {}

    static Map<String, Object> of(ChangedDay day, RerunAdvisor advisor) {
        Map<String, Object> json = new LinkedHashMap<>(VerdictJson.of(day.first()));
        json.keySet().retainAll(Set.of("at", "day", "unit"));
        json.put("reason", day.cause().text());
        json.put("start", advisor.startOf(day).stream().map(JobName::value).toList());
        json.put("message", advisor.describe(day));
        return json;
    }

    static List<Map<String, Object>> of(List<ChangedDay> days, RerunAdvisor advisor) {
        return days.stream().map(day -> of(day, advisor)).toList();
    }
}
