package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AlertsCommandTest extends CommandTest {
    private static final String JSON = "application/json";
    private static final String OPEN = """
            [{"job": "backup", "kind": "longest", "text": "has run for more than 2h", "opened_at": "2026-01-02T01:00:00Z",
              "acknowledged": {"by": "anna", "until": "2026-01-02T03:00:00Z"}},
             {"job": "other", "kind": "unusual", "text": "took long", "opened_at": "2026-01-02T01:00:00Z",
              "acknowledged": {"by": "ben", "until": null}},
             {"job": "backup", "kind": "done_by", "text": "had no success", "opened_at": "2026-01-02T01:00:00Z"}]""";

    @Test
    void theListHasKindsZonesAndOnlyAcknowledgementsThatStillHold() {
        server.answerNext(200, JSON, OPEN);
        assertThat(dkron("alerts").ends(1).out())
                .containsPattern("backup +longest +2026-01-02 02:00:00 CET +open +has run")
                .contains("acknowledged by ben");
    }

    @Test
    void withoutAKindAllOpenAlertsOfTheJobAreAcknowledged() {
        String ofJob = """
                [{"job": "backup", "kind": "longest"}, {"job": "backup", "kind": "done_by"}]""";
        server.answerNext(200, JSON, ofJob).answerNext(204, JSON, "").answerNext(204, JSON, "");
        assertThat(dkron("alerts", "ack", "backup", "--for", "2h").ends(0).out().lines())
                .containsExactly(
                        "acknowledged alert longest of backup until 2026-01-02 06:04:05 CET",
                        "acknowledged alert done_by of backup until 2026-01-02 06:04:05 CET");
        assertThat(server.asked()).startsWith("GET /v1/alerts?open&job=backup");
        assertThat(server.writes())
                .containsExactly(
                        "POST /v1/alerts/backup/longest/acknowledge", "POST /v1/alerts/backup/done_by/acknowledge");
    }

    @Test
    void aJobWithoutOpenAlertsIsAFailure() {
        server.answerNext(200, JSON, "[]");
        assertThat(dkron("alerts", "ack", "backup").ends(1).err()).contains("job backup has no open alert");
    }

    @Test
    void wrongArgumentsSendNothing() {
        assertThat(dkron("alerts", "ack", "backup", "slow").ends(2).err()).contains("must be start_within");
        assertThat(dkron("alerts", "ack", "backup", "--for", "0s").ends(2).err())
                .contains("--for: must be");
        assertThat(dkron("alerts", "--server", server.url(), "ack", "backup")
                        .ends(2)
                        .err())
                .contains("flags must follow ack");
        assertThat(server.asked()).isEmpty();
    }
}
