package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApplyDuplicatesTest extends CommandTest {
    @BeforeEach
    void storeAJob() {
        server.storeApplied(job("if", "0 0 3 * * 1-5", "/opt/backup"));
    }

    private static String job(String name, String schedule, String command) {
        return """
                {"name": "%s", "schedule": "%s", "executor": "shell", "executor_config": {"command": "%s"},
                 "metadata": {"from": "cron"}}""".formatted(name, schedule, command);
    }

    private String jobs(String... jobs) {
        return file("jobs.json", "[" + String.join(",", jobs) + "]");
    }

    @Test
    void aNewJobWithTheScheduleAndCommandOfAStoredOneIsCreatedWithAWarning() {
        String file = jobs(job("backup", "0 0 3 * * MON-FRI", "/opt/backup"));
        String warning = "job backup: has the schedule and command of job if;";
        assertThat(dkron("apply", "--dry-run", "-f", file).ends(0).err()).contains(warning);
        assertThat(dkron("apply", "-f", file).ends(0).err()).contains(warning);
        assertThat(server.names()).containsExactly("backup", "if");
        assertThat(dkron("apply", "-f", file).ends(0).err()).isEmpty();
    }

    @Test
    void duplicatesWithinTheFilesAreFoundToo() {
        String file = jobs(job("a", "@daily", "/opt/report"), job("b", "0 0 0 * * *", "/opt/report"));
        assertThat(dkron("apply", "-f", file).ends(0).err().lines())
                .singleElement()
                .asString()
                .contains("job b: has the schedule and command of job a;");
    }

    @Test
    void anotherScheduleOrCommandIsNoDuplicate() {
        String file = jobs(job("a", "0 0 4 * * 1-5", "/opt/backup"), job("b", "0 0 3 * * 1-5", "/opt/report"));
        assertThat(dkron("apply", "-f", file).ends(0).err()).isEmpty();
    }

    @Test
    void aJobThatTheSameCallDeletesOrChangesIsNoDuplicate() {
        String renamed = job("backup", "0 0 3 * * 1-5", "/opt/backup");
        assertThat(dkron("apply", "--dry-run", "--prune", "-l", "from=cron", "-f", jobs(renamed))
                        .ends(0)
                        .err())
                .isEmpty();
        assertThat(dkron("apply", "-f", jobs(renamed, job("if", "@daily", "/opt/backup")))
                        .ends(0)
                        .err())
                .isEmpty();
    }
}
