package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.print.Terminal;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobLink;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplyCommandTest extends CommandTest {
    private static final String HOURLY = "schedule: '@every 1h'\n";

    @Test
    void whatIsNewIsCreatedWhatDiffersUpdatedTheRestLeftAlone() {
        server.storeApplied("{\"name\":\"same\",\"schedule\":\"@every 1h\",\"retries\":2}")
                .storeApplied("{\"name\":\"other\",\"schedule\":\"@every 1h\"}");
        String file = file(
                "jobs.yaml",
                "name: new\n" + HOURLY + "---\nname: same\nretries: 2\nconcurrency: allow\ntags: {}\n" + HOURLY
                        + "---\nname: other\nretries: 1\n" + HOURLY);
        Result result = dkron("apply", "-f", file).ends(0);
        assertThat(result.out().lines()).containsExactly("new created", "same unchanged", "other updated");
        assertThat(server.writes()).containsExactly("PUT /v1/jobs/new", "PUT /v1/jobs/other");
        assertThat(server.job("other").retry().retries()).isEqualTo(1);
        assertThat(dkron("apply", "-f", file).ends(0).out().lines())
                .containsExactly("new unchanged", "same unchanged", "other unchanged");
    }

    @Test
    void descriptionAndLinksAreAppliedExportedAndRemoved() {
        String about =
                "description: |\n  Pays.\n  Ask Anna.\nlinks:\n  - title: Runbook\n    url: https://wiki.example/pay\n";
        dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY + about)).ends(0);
        assertThat(server.job("a").get(JobFields.DESCRIPTION)).isEqualTo("Pays.\nAsk Anna.\n");
        assertThat(server.job("a").get(JobFields.LINKS))
                .containsExactly(new JobLink("Runbook", "https://wiki.example/pay"));
        String exported = dkron("job", "get", "a", "-o", "yaml").ends(0).out();
        assertThat(dkron("apply", "-f", file("a.yaml", exported)).ends(0).out()).contains("a unchanged");
        assertThat(dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY + about.replace("https:", "ftp:")))
                        .ends(1)
                        .err())
                .containsPattern("a.yaml:\\d+: job a: links\\[0].url: must be an http or https URL");
        dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY)).ends(0);
        assertThat(server.job("a").get(JobFields.LINKS)).isEmpty();
    }

    private String fileOfADisabledJob(String more) {
        server.storeApplied("{\"name\":\"pay\",\"schedule\":\"@every 1h\",\"disabled\":true}");
        return file("pay.yaml", "name: pay\n" + HOURLY + more);
    }

    @Test
    void aDisabledJobIsEnabledOnlyByAFileThatSaysSo() {
        assertThat(dkron("apply", "-f", fileOfADisabledJob("")).ends(0).out().lines())
                .containsExactly("pay unchanged, and stays disabled");
        assertThat(server.writes()).isEmpty();

        Result changed = dkron("apply", "--keep-disabled", "-f", fileOfADisabledJob("retries: 2\n"))
                .ends(0);
        assertThat(changed.out().lines()).containsExactly("pay updated, and stays disabled");
        assertThat(server.job("pay").disabled()).isTrue();
        assertThat(server.job("pay").retry().retries()).isEqualTo(2);

        Result enabled =
                dkron("apply", "-f", fileOfADisabledJob("disabled: false\n")).ends(0);
        assertThat(enabled.out().lines()).containsExactly("pay updated and enabled");
        assertThat(server.job("pay").disabled()).isFalse();
    }

    @Test
    void oneWrongJobChangesNothingAndEveryFaultIsTold() {
        file("a.yaml", "name: a\n" + HOURLY);
        file("b.yaml", "name: b\nschedule: never\n---\nname: c\nretires: 2\ntimezone: Mars/Base\n" + HOURLY);
        file("d.yaml", "name: d\nparent_job: nobody\n");
        Result result = dkron("job", "apply", "-f", folder.toString()).ends(1);
        assertThat(result.err().replace(folder + "/", ""))
                .contains("b.yaml:2 (document 1): job b: schedule: ")
                .contains("b.yaml:6 (document 2): job c: timezone: unknown time zone Mars/Base")
                .contains("d.yaml:2: job d: parent_job: specified parent job not found (\"nobody\")")
                .contains("nothing was changed");
        assertThat(server.writes()).isEmpty();
    }

    @Test
    void aFieldThatTheServerDoesNotKnowIsAFaultWithTheNearestName() {
        Result result = dkron("apply", "-f", file("a.yaml", "name: a\nretires: 2\n" + HOURLY))
                .ends(1);
        assertThat(result.err()).contains("a.yaml:2: job a: retires: is not a field of a job; did you mean retries?");
        assertThat(server.names()).isEmpty();
    }

    @Test
    void parentsComeBeforeTheirDependentsWhateverTheOrderOfTheFiles() {
        file("1.yaml", "name: grandchild\nparent_job: child\n");
        file("2.yaml", "name: child\nparent_job: root\n");
        file("3.yaml", "name: root\n" + HOURLY);
        assertThat(dkron("apply", "-f", folder.toString()).ends(0).out().lines())
                .containsExactly("root created", "child created", "grandchild created");
        assertThat(dkron("apply", "-f", folder.toString()).ends(0).out().lines())
                .allMatch(line -> line.endsWith(" unchanged"));
    }

    @Test
    void whatTheServerUnderstoodIsNoDifference() {
        String file = file(
                "jobs.yaml",
                "name: root\nschedule: ' @Daily'\n---\nname: a\nparent_job: 'root '\nschedule: 0 0 3 * * 7\n"
                        + "---\nname: b\nparent_job: root\nschedule: ' '\ntimezone: europe/berlin\n");
        assertThat(dkron("apply", "-f", file).ends(0).out().lines())
                .containsExactly("root created", "a created", "b created");
        assertThat(server.job("a").schedule()).isEqualTo("0 0 3 * * 0");
        assertThat(dkron("apply", "-f", file).ends(0).out().lines()).allMatch(line -> line.endsWith(" unchanged"));
    }

    @Test
    void aFamilyMayBeTurnedAround() {
        server.storeApplied("{\"name\":\"a\",\"schedule\":\"@every 1h\"}")
                .storeApplied("{\"name\":\"b\",\"parent_job\":\"a\"}")
                .storeApplied("{\"name\":\"c\",\"parent_job\":\"b\"}");
        String file = file("jobs.yaml", "name: a\nparent_job: b\n---\nname: b\nparent_job: c\n---\nname: c\n" + HOURLY);
        assertThat(dkron("apply", "-f", file).ends(0).out().lines())
                .containsExactly("c updated", "b updated", "a updated");
    }

    @Test
    void aCircleIsAFaultAlsoThroughAStoredJob() {
        String ring = file("ring.yaml", "name: a\nparent_job: b\n---\nname: b\nparent_job: a\n");
        assertThat(dkron("apply", "-f", ring).ends(1).err()).contains("parent_job: ", "form a cycle: a, b, a");
        server.storeApplied("{\"name\":\"top\",\"schedule\":\"@every 1h\"}")
                .storeApplied("{\"name\":\"mid\",\"parent_job\":\"top\"}");
        String through = file("through.yaml", "name: top\nparent_job: low\n---\nname: low\nparent_job: mid\n");
        assertThat(dkron("apply", "-f", through).ends(1).err()).contains("form a cycle");
        assertThat(server.writes()).isEmpty();
    }

    @Test
    void aDryRunShowsFieldsAndChangesNothing() {
        server.storeApplied("{\"name\":\"a\",\"schedule\":\"@every 1h\",\"owner\":\"me\",\"executor_config\":"
                + "{\"command\":\"set -e\\none\\ntwo\\nthree\\n\",\"shell\":\"true\"}}");
        String file = file(
                "jobs.yaml",
                "name: a\nschedule: '@every 2h'\nexecutor_config:\n  command: |\n    set -e\n    one\n    2\n   "
                        + " three\n"
                        + "  shell: true\n---\nname: b\nmetadata: {team: data}\n" + HOURLY);
        Result result = dkron("apply", "--dry-run", "-f", file).ends(0);
        assertThat(result.out().replace(folder + "/", "")).isEqualTo("""
                update a  (jobs.yaml:1 (document 1))
                  - schedule: "@every 1h"
                  + schedule: "@every 2h"
                  - owner: "me"
                  + owner: ""
                    executor_config.command: |
                      set -e
                      one
                  -   two
                  +   2
                      three
                     \s
                create b  (jobs.yaml:11 (document 2))
                  + schedule: "@every 1h"
                  + tags.dkron_node: "true:1"
                  + metadata.team: "data"
                  + misfire_grace: "unlimited"
                1 to be created, 1 to be updated
                """);
        assertThat(server.writes()).isEmpty();
        on(new Terminal(true, true));
        assertThat(dkron("apply", "--dry-run", "-f", file).out())
                .contains("\u001b[31m  - schedule: \"@every 1h\"\u001b[0m", "\u001b[32m  + schedule: ");
    }

    @Test
    void controlCharactersInADifferenceAreShownNotSent() {
        String file = file("a.yaml", "name: a\nowner: \"x\\e[2Jy\"\n" + HOURLY);
        assertThat(dkron("apply", "--dry-run", "-f", file).ends(0).out())
                .doesNotContain("\u001b")
                .contains("[2J");
    }

    @Test
    void aJobThatSomebodyElseChangedMeanwhileIsLeftToThem() {
        server.storeApplied("{\"name\":\"a\",\"schedule\":\"@every 1h\"}");
        server.beforeNextSave(() -> server.storeApplied("{\"name\":\"a\",\"schedule\":\"@every 3h\"}"));
        Result result = dkron("apply", "-f", file("a.yaml", "name: a\nschedule: '@every 2h'\n"))
                .ends(1);
        assertThat(result.err()).contains("a.yaml:1: job a: somebody else changed it meanwhile");
        assertThat(server.job("a").schedule()).isEqualTo("@every 3h");
    }

    @Test
    void aJobThatSomebodyElseCreatedMeanwhileIsNotOverwritten() {
        server.beforeNextSave(() -> server.storeApplied("{\"name\":\"a\",\"schedule\":\"@every 3h\"}"));
        dkron("apply", "-f", file("a.yaml", "name: a\nschedule: '@every 2h'\n")).ends(1);
        assertThat(server.job("a").schedule()).isEqualTo("@every 3h");
    }

    @Test
    void pruningDeletesWhatCarriesTheLabelAndIsInNoFileDependentsFirst() {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""))
                .storeApplied(labelled("a-child", "\"parent_job\":\"a\""))
                .storeApplied(labelled("kept", "\"schedule\":\"@every 1h\""))
                .storeApplied("{\"name\":\"other\",\"schedule\":\"@every 1h\",\"metadata\":{\"owner\":\"you\"}}");
        String file = file("jobs.yaml", "name: kept\nmetadata: {owner: me}\n" + HOURLY);
        Result result = dkron("apply", "-f", file, "--prune", "--label", "owner=me", "-y")
                .ends(0);
        assertThat(result.out().lines()).containsExactly("kept unchanged", "a-child deleted", "a deleted");
        assertThat(server.names()).containsExactly("kept", "other");
    }

    private static String labelled(String name, String fields) {
        return "{\"name\":\"" + name + "\"," + fields + ",\"metadata\":{\"owner\":\"me\"}}";
    }

    @Test
    void pruningAsksAndANoChangesNothingAtAll() {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""));
        String file = file("jobs.yaml", "name: new\nmetadata: {owner: me}\n" + HOURLY);
        on(PERSON);
        typed("n\n");
        Result result = dkron("apply", "-f", file, "--prune", "-l", "owner=me").ends(1);
        assertThat(result.err()).contains("in none of the files:", "  a", "[y/N]", "nothing was changed");
        assertThat(server.writes()).isEmpty();
        typed("yes\n");
        dkron("apply", "-f", file, "--prune", "-l", "owner=me").ends(0);
        assertThat(server.names()).containsExactly("new");
    }

    @Test
    void pruningWithNobodyToAskNeedsAYesInTheCommand() {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""));
        String file = file("jobs.yaml", "name: new\n" + HOURLY);
        Result result = dkron("apply", "-f", file, "--prune", "-l", "owner=me").ends(2);
        assertThat(result.err()).contains("use -y to delete them", "does not have the label owner=me");
        assertThat(server.writes()).isEmpty();
    }

    @Test
    void pruningNeverOrphans() {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""))
                .storeApplied("{\"name\":\"stranger\",\"parent_job\":\"a\"}");
        String others = file("others.yaml", "name: new\nmetadata: {owner: me}\n" + HOURLY);
        assertThat(dkron("apply", "-f", others, "--prune", "-l", "owner=me", "-y")
                        .ends(1)
                        .err())
                .contains("would delete a, the parent of stranger");
        String follower = file("follower.yaml", "name: new\nparent_job: a\nmetadata: {owner: me}\n");
        assertThat(dkron("apply", "-f", follower, "--prune", "-l", "owner=me", "-y")
                        .ends(1)
                        .err())
                .contains("parent_job: a would be deleted by --prune");
        assertThat(server.writes()).isEmpty();
    }

    /** As a full disk, a redirected command that failed, or an editor leaves it. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\uFEFF", "# name: a\n# schedule: never\n", "---\n---\n", "[]", " [ ] \n", "~"})
    void aFileWithoutAJobDeletesNothing(String text) {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""));
        List<String> prune = List.of("--prune", "-l", "owner=me", "-y");
        assertThat(dkron(with(prune, "apply", "-f", file("empty.yaml", text)))
                        .ends(1)
                        .err())
                .contains("empty.yaml: contains no job", "nothing was changed");
        typed(text);
        assertThat(dkron(with(prune, "apply", "-f", "-")).ends(1).err()).contains("standard input: contains no job");
        file("whole.yaml", "name: b\nmetadata: {owner: me}\n" + HOURLY);
        assertThat(dkron(with(prune, "apply", "-f", folder.toString())).ends(1).err())
                .as("one that is empty among others")
                .contains("empty.yaml: contains no job");
        assertThat(server.writes()).isEmpty();
        assertThat(dkron("apply", "-f", folder.toString()).ends(0).out())
                .as("nothing is deleted, so the folder may hold notes")
                .contains("b created");
    }

    private static String[] with(List<String> more, String... arguments) {
        return Stream.concat(Stream.of(arguments), more.stream()).toArray(String[]::new);
    }

    @Test
    void nothingIsDeletedAfterAFailure() {
        server.storeApplied(labelled("a", "\"schedule\":\"@every 1h\""));
        server.beforeNextSave(() -> server.storeApplied("{\"name\":\"new\",\"schedule\":\"@every 1h\"}"));
        String file = file("jobs.yaml", "name: new\nmetadata: {owner: me}\n" + HOURLY);
        Result result =
                dkron("apply", "-f", file, "--prune", "-l", "owner=me", "-y").ends(1);
        assertThat(result.err()).contains("1 jobs were not deleted");
        assertThat(server.names()).contains("a");
    }

    @Test
    void wrongCommandLinesEndWithTwo() {
        assertThat(dkron("apply").ends(2).err()).contains("--file", "dkron apply --help");
        assertThat(dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY), "--prune")
                        .ends(2)
                        .err())
                .contains("--prune: needs --label");
        assertThat(dkron("apply", "-f", "x", "-l", "a=b").ends(2).err()).contains("--label: needs --prune");
        assertThat(dkron("apply", "-f", "x", "--server", "ftp://x").ends(2).err())
                .contains("--server: must be an address");
        assertThat(dkron("job", "frob").ends(2).err()).contains("frob");
        assertThat(dkron("apply", "-f", folder.resolve("nothing.yaml").toString())
                        .ends(1)
                        .err())
                .contains("there is no such file");
    }

    @Test
    void aStreamIsReadToo() {
        typed("name: a\n" + HOURLY);
        assertThat(dkron("apply", "-f", "-").ends(0).out()).isEqualTo("a created" + System.lineSeparator());
    }

    @Test
    void whatGetPrintsAsYamlAppliesUnchanged() {
        server.store(
                "{\"name\":\"a\",\"schedule\":\"0 0 3 * * *\",\"tags\":{\"on\":\"yes\",\"zone\":\"01\"},\"retries\":2,"
                        + "\"metadata\":{\"empty\":\"\",\"n\":\"1e3\",\"t\":\"true\",\"nul\":\"null\",\"colon\":\"a:"
                        + " b # c\"},"
                        + "\"executor\":\"shell\",\"executor_config\":{\"script\":\"one\\n "
                        + " two\\n\\nthree\"},\"retry_backoff\":1.5,"
                        + "\"processors\":{\"files\":{\"forward\":\"true\"},\"log\":{}},\"starts_at\":\"2026-01-02T03:04:05Z\"}");
        String yaml = dkron("job", "get", "a", "-o", "yaml").ends(0).out();
        assertThat(yaml)
                .contains("script: |", "all_nodes: true")
                .doesNotContain("misfire_limit", "status", "success_count");
        assertThat(dkron("apply", "-f", file("a.yaml", yaml)).ends(0).out().lines())
                .containsExactly("a unchanged");
        assertThat(dkron(
                                "apply",
                                "-f",
                                file(
                                        "all.yaml",
                                        dkron("job", "list", "-o", "yaml").out()))
                        .ends(0)
                        .out())
                .startsWith("a unchanged");
        assertThat(dkron(
                                "apply",
                                "-f",
                                file(
                                        "all.json",
                                        dkron("job", "list", "-o", "json").out()))
                        .ends(0)
                        .out())
                .startsWith("a unchanged");
    }

    @Test
    void validateSaysWhatIsValidAndWhatIsNot() {
        String good = file("good.yaml", "name: a\n" + HOURLY + "---\nname: b\nparent_job: a\n");
        Result result = dkron("validate", "-f", good).ends(0);
        assertThat(result.out().lines())
                .hasSize(2)
                .anyMatch(line -> line.contains("job a: valid"))
                .anyMatch(line -> line.contains("job b: valid, after a"));
        assertThat(dkron("validate", "-f", file("bad.yaml", "name: a\nschedule: never\n"))
                        .ends(1)
                        .err())
                .contains("bad.yaml:2: job a: schedule: ");
        assertThat(server.names()).isEmpty();
        assertThat(server.writes()).isEmpty();
    }

    @Test
    void aServerThatIsNotThereIsOneError() {
        String url = server.url();
        server.close();
        assertThat(dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY))
                        .ends(1)
                        .err())
                .contains("dkron: no answer from " + url);
    }

    @Test
    void aDryRunChecksADeletionAndDeletesNothing() {
        server.storeApplied("{\"name\":\"old\",\"schedule\":\"@daily\",\"metadata\":{\"team\":\"a\"}}");

        dkron("apply", "-f", file("a.yaml", "name: a\n" + HOURLY), "--prune", "-l", "team=a", "--dry-run")
                .ends(0);

        assertThat(server.asked()).contains("POST /v1/jobs/old/validate-deletion?ignore_dependents");
        assertThat(server.writes()).isEmpty();
        assertThat(server.names()).containsExactly("old");
    }
}
