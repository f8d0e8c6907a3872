package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which jobs may have {@code join_period}, {@code overlap_scope} and {@code inherit}, and who may set them. */
class PipelineFieldsTest {
    private static final String INHERIT = "'params':{'region':{'inherit':true}}";

    private final Bench bench = Bench.led();

    private static JobDefinition.Builder job(String name, String... fields) {
        String json = "{'name':'" + name + "','schedule':'@manually'," + String.join(",", fields) + "}";
        return JobJson.parse(Json.write(WorkerBench.json(json)), JobJson.Reading.of(Profile.V4, any -> false))
                .definition()
                .with();
    }

    private static List<String> refusedFields(Outcome outcome) {
        return outcome.done()
                ? List.of()
                : ((Outcome.Invalid) outcome)
                        .problems().stream().map(Problem::field).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "join_period | 'join_period':'day'",
                "join_period | 'join_period':'year','parent_job':'p'",
                "join_period | 'join_period':'day','parent_job':'p','join':'any'",
                "overlap_scope | 'overlap_scope':'chain'",
                "overlap_scope | 'overlap_scope':'all','overlap':'queue'",
                "overlap_scope | 'overlap_scope':'chain','overlap':'queue','parent_job':'p'",
                "params.region.inherit | " + INHERIT,
                "params.region.inherit | 'params':{'region':{'inherit':'yes','default':'eu'}},'parent_job':'p'",
                "params.region.default | 'params':{'region':{'inherit':false}},'parent_job':'p'"
            })
    void aWrongUseIsRefusedByItsField(String field, String fields) {
        assertThatThrownBy(() -> job("a", fields)).hasMessageStartingWith(field + ":");
    }

    @Test
    void forbidIsEnoughForTheScopeChain() {
        assertThat(refusedFields(bench.save(job("a", "'overlap_scope':'chain','concurrency':'forbid'"))))
                .isEmpty();
    }

    @Test
    void aLimitedEditorInheritsOnlyIfAllJobsAboveAreVisible() {
        Team shop = Team.of(bench, "shop", "edit@dkron_server=any:shop-*");
        bench.save(Bench.manual("payroll"));
        bench.save(Bench.manual("shop-own"));
        bench.save(job("shop-export", "'parent_job':'payroll'"));
        String belowHidden = "'parent_job':'shop-export'";

        assertThat(refusedFields(shop.save(job("shop-load", belowHidden, INHERIT))))
                .containsExactly("params.region.inherit");
        assertThat(refusedFields(shop.save(job("shop-load", "'parent_job':'shop-own'", INHERIT))))
                .isEmpty();
        assertThat(refusedFields(shop.save(job("shop-load", belowHidden, INHERIT))))
                .containsExactly("params.region.inherit");

        bench.save(job("shop-load", belowHidden, INHERIT));
        assertThat(refusedFields(shop.save(job("shop-load", belowHidden, INHERIT, "'retries':1"))))
                .isEmpty();
    }
}
