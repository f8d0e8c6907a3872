package io.dkron.core.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.problem.InvalidInputException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentGroupsTest {

    private static final String ONE = "{'group':7,'at':'2026-03-01T10:00:00.5Z','status':'cancelled','ns':12}";
    private static final RecentGroup READ =
            new RecentGroup(7, Instant.parse("2026-03-01T10:00:00.5Z"), JobStatus.CANCELLED, Duration.ofNanos(12));

    private static Job stored(String recent) {
        return JobJson.read(("{'name':'a','recent':" + recent + ",'owner':'ops'}")
                .replace('\'', '"')
                .getBytes(UTF_8));
    }

    @Test
    void theyChangeAsAPlainListDoesAndAreReadAsTheyWereWritten() {
        Random random = new Random(1);
        List<RecentGroup> expected = new ArrayList<>();
        Job job = stored("[]");
        for (int i = 0; i < 200; i++) {
            Instant at = Instant.ofEpochSecond(random.nextLong(-1L << 35, 1L << 37), random.nextInt(1_000_000_000));
            RecentGroup added = new RecentGroup(random.nextLong(), at, JobStatus.RUNNING, Duration.ZERO);
            expected.add(added);
            if (expected.size() > 20) {
                expected.remove(0);
            }
            int place = random.nextInt(expected.size());
            RecentGroup ended = new RecentGroup(
                    expected.get(place).group(),
                    expected.get(place).at(),
                    JobStatus.values()[random.nextInt(JobStatus.values().length)],
                    Duration.ofNanos(random.nextLong()));
            expected.set(place, ended);

            job = job.with(job.state()
                    .with()
                    .addRecent(added, 20)
                    .changeRecent(ended.group(), ended.status(), ended.took())
                    .changeRecent(random.nextLong(), JobStatus.FAILED, Duration.ZERO)
                    .build());

            assertThat(job.state().recent()).containsExactlyElementsOf(expected);
            assertThat(JobJson.read(JobJson.store(job))).isEqualTo(job);
            assertThat(JobJson.read(JobJson.storePacked(job))).isEqualTo(job);
        }
    }

    @Test
    void thePackedFormNeverChanges() {
        Job job = stored("[" + ONE + "],'reruns':[" + ONE + "]");

        assertThat(new String(JobJson.storePacked(job), UTF_8).replace('"', '\''))
                .contains("'packed_recent':'DsC4oJoN8pPr3AMKGA==','packed_reruns':'DsC4oJoN8pPr3AMKGA=='")
                .doesNotContain("'recent'", "'reruns'");
        assertThat(JobJson.read(JobJson.storePacked(job))).isEqualTo(job);
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "'not base64'", "'Dg=='", "'//////////////8B'", "'AP7//////////wEAAAA='"})
    void damageOfThePackedFormIsReported(String packed) {
        assertThatThrownBy(() -> stored("[],'packed_reruns':" + packed)).isInstanceOf(InvalidInputException.class);
    }

    @Test
    void theStoredFormIsTheReleasedOne() {
        assertThat(new String(JobJson.store(stored("[" + ONE + "]")), UTF_8).replace('"', '\''))
                .contains("'recent':[" + ONE + "]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ONE,
                "{'ns':12,'group':7,'at':'2026-03-01T10:00:00.5Z','status':'cancelled'}",
                "{'group':7,'at':'2026-03-01 11:00:00.5 +0100','status':'Cancelled','ns':12}",
                "{'group':7,'at':'2026-03-01T10:00:00.5Z','status':'cancelled','ns':12,'later':[{}]}"
            })
    void otherFormsGiveTheSameGroups(String second) {
        Job job = stored("[" + ONE + "," + second + "]");

        assertThat(job.state().recent()).containsExactly(READ, READ);
        assertThat(job.definition().owner()).isEqualTo("ops");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7",
                "[7]",
                "[{'group':1.5}]",
                "[{'group':99999999999999999999}]",
                "[{'group':7,'at':'noon'}]",
                "[" + ONE,
                "[]} {'a':1"
            })
    void damageIsReported(String recent) {
        assertThatThrownBy(() -> stored(recent)).isInstanceOf(InvalidInputException.class);
    }
}
