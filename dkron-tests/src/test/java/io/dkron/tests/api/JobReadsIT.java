package io.dkron.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.SharedServer;
import java.net.http.HttpHeaders;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter answers plain reads of a job, and the resource all others. Clients must see no difference. */
@ResourceLock(SharedServer.ONE_AT_A_TIME)
class JobReadsIT {
    @ParameterizedTest
    @ValueSource(strings = {"v1", "v4"})
    void bothGiveTheSameAnswer(String dialect) {
        Api api = SharedServer.get().api();
        api.save(Api.base("read-twice").put("owner", "Zoë"));

        Api.Answer plain = api.send("GET", "/v1/jobs/read-twice", new byte[0], "Dkron-Api-Compat", dialect);
        Api.Answer encoded = api.send("GET", "/v1/jobs/read%2Dtwice", new byte[0], "Dkron-Api-Compat", dialect);
        api.delete("/v1/jobs/read-twice");

        assertThat(plain.text()).contains("Zoë").isEqualTo(encoded.text());
        assertThat(withoutDate(plain)).isEqualTo(withoutDate(encoded));
        assertThat(api.get("/v1/jobs/read-twice").status()).isEqualTo(404);
    }

    private static HttpHeaders withoutDate(Api.Answer answer) {
        return HttpHeaders.of(answer.headers().map(), (name, value) -> !name.equalsIgnoreCase("Date"));
    }
}
