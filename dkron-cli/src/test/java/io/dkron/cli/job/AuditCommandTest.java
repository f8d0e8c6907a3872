package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AuditCommandTest extends CommandTest {
    @Test
    void filtersGoToTheServerAndRecordsAreShownWithTheirZone() {
        server.answerNext(200, "application/json", """
                [{"at": "2026-01-02T01:00:00Z", "caller": "anna", "address": "10.0.0.7", "action": "started",
                  "kind": "run", "name": "backup", "detail": "group \\u001b[2J7"}]""");
        Result result = dkron(
                "audit", "--job", "a&b", "--caller", "token:x", "--since", "2026-01-01", "--until", "1h", "-n", "5");
        assertThat(result.ends(0).out())
                .containsPattern("2026-01-02 02:00:00 CET +anna +10.0.0.7 +started +run +backup +group")
                .doesNotContain("\u001b");
        assertThat(server.asked())
                .containsExactly("GET /v1/audit?_end=5&job=a%26b&caller=token%3Ax"
                        + "&since=2025-12-31T23%3A00%3A00Z&until=2026-01-02T02%3A04%3A05Z");
    }

    @Test
    void wrongArgumentsSendNothing() {
        assertThat(dkron("audit", "--since", "yesterday").ends(2).err()).contains("--since: must be a duration");
        assertThat(dkron("audit", "-n", "1001").ends(2).err()).contains("--limit: must be 1 to 1000");
        assertThat(server.asked()).isEmpty();
    }
}
