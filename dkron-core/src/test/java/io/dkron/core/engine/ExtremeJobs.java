package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.json;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.ValueSchema;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.InvalidInputException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Definitions of jobs with extreme values, as JSON. */
final class ExtremeJobs {
    static final JobJson.Reading READING = JobJson.Reading.of(Profile.V4, name -> false);

    private static final Map<String, Object> PLAIN = json("""
            {'schedule':'0,5 0 10 * * *','starts_at':'2026-01-01T00:00:00Z','executor':'shell','retries':1,
             'tags':{'role':'db:1'}}""");

    /** The forms and keys that the examples of {@link JobFields} do not show. */
    private static final Map<String, Object> MORE_EXAMPLES = json("""
            {'schedule':['* * * * * *','59 59 23 L 12 *','0 0 0 30 2 *','@every 2s','@after 2s',
                         '@at 2026-03-01T10:00:02Z','@after 2026-03-01T10:00:02Z <P292Y'],
             'timezone':['Pacific/Kiritimati','Etc/GMT+12'],
             'executor_config':[{'command':'true','timeout':'1m','mem_limit':'1MB'}],
             'expect':[{'done_by':'10:01','unusual':2}],
             'needs':[[{'job':'extract','on':'exit:1'}]],
             'tasks':[{'rate':'1/h'},{'parallel':500,'rate':'999999/s'}],
             'wave':[{'size':1}],
             'params':[{'day':{'type':'date','default':'2026-01-02','min':'2026-01-01','max':'2026-01-03'}},
                       {'text':{'default':'a','description':'b','pattern':'.*','min':0}}],
             'hook':[{'secret':'deploy-hook','verify':'token','when':{'/ref':'main'}}]}""");

    /** For the other fields of a job, where long texts would only cost time. */
    private static final List<Map.Entry<String, List<Object>>> VALUES = JobFields.all().stream()
            .map(field -> Map.entry(
                    field.jsonName(),
                    values(field).stream()
                            .filter(value -> value.toString().length() < 1_000)
                            .toList()))
            .toList();

    private ExtremeJobs() {}

    static List<Object> values(JobField<?> field) {
        List<Object> examples = new ArrayList<>(List.of(field.exampleJson()));
        examples.addAll((List<?>) MORE_EXAMPLES.getOrDefault(field.jsonName(), List.of()));
        return Stream.concat(
                        examples.stream().flatMap(example -> ExtremeValues.of(example).stream()),
                        field.schema().choices().stream().map(ValueSchema.Choice::value))
                .distinct()
                .toList();
    }

    /**
     * A job with these fields, and valid extreme values in some others, since many faults need two of them.
     *
     * @throws InvalidInputException if the given fields are refused
     */
    static Map<String, Object> with(Map<String, Object> given, Random random) {
        Map<String, Object> job = only(given);
        read(job);
        for (int left = random.nextInt(15); left > 0; left--) {
            Map.Entry<String, List<Object>> field = VALUES.get(random.nextInt(VALUES.size()));
            Object value = field.getValue().get(random.nextInt(field.getValue().size()));
            Map<String, Object> more = ExtremeValues.with(job, field.getKey(), value);
            // With a long grace, years of missed runs would all start, and the test would have to finish them.
            boolean floods = field.getKey().equals("misfire_limit")
                    || (given.containsKey("misfire_limit") && field.getKey().equals("misfire_grace"));
            if (!given.containsKey(field.getKey()) && !floods && isValid(more)) {
                job = more;
            }
        }
        return job;
    }

    /** A job with these fields, and ordinary values in the others. */
    static Map<String, Object> only(Map<String, Object> given) {
        Map<String, Object> job = new LinkedHashMap<>(PLAIN);
        if (given.containsKey("for_each")) {
            job.put("parent_job", "extract");
        }
        job.putAll(given);
        return job;
    }

    static JobDefinition read(Map<String, Object> job) {
        return JobJson.parse(Json.write(job), READING).definition();
    }

    private static boolean isValid(Map<String, Object> job) {
        try {
            read(job);
            return true;
        } catch (InvalidInputException refused) {
            return false;
        }
    }
}
