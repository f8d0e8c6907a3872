package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A server without {@code require-login} joins a cluster that has accounts, while anonymous clients keep asking it. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class JoiningServerAccessIT {
    @TempDir
    Path base;

    @Test
    void anonymousClientsGetNoDataAndChangeNothing() throws Exception {
        ExecutorService clients = Executors.newCachedThreadPool();
        try (Cluster cluster = Cluster.of(base, 1, 0, Optional.empty()).start();
                Node joining = cluster.stranger(
                        "s2", true, "--retry-join=" + cluster.leader().address())) {
            Node first = cluster.leader();
            first.api().save(Api.shell("payroll", "@manually", "true"));
            String key = Files.readString(first.data().resolve("access.key")).strip();
            String token = first.api()
                    .post("/v1/access/init", "", "Authorization", "Bearer " + key)
                    .json()
                    .path("token")
                    .asText();
            Api anonymous = new Api(joining.url());
            joining.launch();

            List<Future<List<Api.Answer>>> results = clients.invokeAll(
                    List.of(
                            untilRefused(() -> anonymous.post(
                                    "/v1/jobs",
                                    Api.shell("intruder", "@manually", "true").toString())),
                            untilRefused(() -> anonymous.get("/v1/backup")),
                            untilRefused(() -> anonymous.get("/v1/jobs/payroll")),
                            untilRefused(() -> anonymous.get("/v1/jobs"))),
                    5,
                    TimeUnit.MINUTES);

            for (Future<List<Api.Answer>> result : results.subList(0, 3)) {
                assertThat(result.get()).extracting(Api.Answer::status).isSubsetOf(401, 404, 503);
            }
            assertThat(results.get(3).get()).extracting(Api.Answer::text).noneMatch(text -> text.contains("payroll"));
            assertThat(first.api()
                            .send("GET", "/v1/jobs/intruder", new byte[0], "Authorization", "Bearer " + token)
                            .status())
                    .isEqualTo(404);
        } finally {
            clients.shutdownNow();
        }
    }

    /** All answers up to the first 401. */
    private static Callable<List<Api.Answer>> untilRefused(Supplier<Api.Answer> request) {
        return () -> {
            List<Api.Answer> answers = new ArrayList<>();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofMillis(10))
                    .pollInSameThread()
                    .ignoreException(UncheckedIOException.class) // the port is not open yet
                    .until(() -> {
                        Api.Answer answer = request.get();
                        answers.add(answer);
                        return answer.status() == 401;
                    });
            return answers;
        };
    }
}
