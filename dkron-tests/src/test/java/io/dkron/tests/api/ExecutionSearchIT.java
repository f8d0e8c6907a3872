package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.SharedServer;
import io.dkron.tests.support.Workbench;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The list of all executions has what the jobs' histories have. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class ExecutionSearchIT {
    @RegisterExtension
    final Workbench bench = new Workbench();

    private final Api api = bench.api();

    @Test
    void backfillsTheirFollowersAndRerunsAreFoundBetweenOrdinaryRuns() {
        bench.save(Api.shell("es-root", "0 0 6 1 1 *", "true").put("expires_at", "2023-01-01T00:00:00Z"));
        bench.save(Api.shell("es-load", "", "test $DKRON_SCHEDULED_DATE != 2002-01-01")
                .put("parent_job", "es-root"));
        for (int i = 0; i < 20; i++) { // a search of few jobs skips nothing anyway
            bench.save(Api.shell("es-idle" + i, "@manually", "true"));
        }
        bench.start("es-root");
        bench.awaitEnded("es-load", 1);
        Api.Answer backfill = api.post(
                "/v1/jobs/es-root/backfills", "{\"from\":\"2001-01-01\",\"to\":\"2022-01-01\",\"chain\":true}");
        assertThat(backfill.status()).as(backfill.text()).isEqualTo(201);
        bench.awaitEnded("es-load", 23);
        api.post("/v1/jobs/es-root/run", "{\"at\":\"2002-01-01T12:00:00Z\"}");
        bench.awaitEnded("es-load", 24);
        bench.start("es-root");
        List<JsonNode> kept = new ArrayList<>(bench.awaitEnded("es-load", 25));
        kept.addAll(bench.awaitEnded("es-root", 25));
        kept.sort(Comparator.comparingLong(run -> -run.path("group").asLong()));
        List<String> all = ids(kept.stream());
        List<String> failed =
                ids(kept.stream().filter(run -> !run.path("success").asBoolean()));

        assertThat(allPages("search=es-&limit=7")).isEqualTo(all);
        assertThat(allPages("search=es-&state=failed&limit=1")).hasSize(2).isEqualTo(failed);
        assertThat(allPages("search=es-&trigger=backfill&limit=7")).hasSize(22);
        assertThat(allPages("_end=1000")).isEqualTo(all);
        assertThat(allPages("state=failed")).isEqualTo(failed);
    }

    private List<String> allPages(String query) {
        List<JsonNode> found = new ArrayList<>();
        for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
            Api.Answer page = api.get("/v1/executions?output_size_limit=0&" + query + cursor.get());
            assertThat(page.status()).as(page.text()).isEqualTo(200);
            page.json().forEach(found::add);
            cursor = page.header("Link").map(link -> link.replaceFirst(".*(cursor=[\\w-]+).*", "&$1"));
        }
        return ids(found.stream().filter(run -> run.path("job_name").asText().startsWith("es-")));
    }

    private static List<String> ids(Stream<JsonNode> runs) {
        return runs.map(run -> run.path("id").asText()).toList();
    }
}
