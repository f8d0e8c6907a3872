package io.dkron.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.cli.command.DkronCommand;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.file.JobSource;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Profile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronJobImportTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:30Z");
    /** Tests replace the comments with fields. */
    private static final String REPORT = """
            apiVersion: batch/v1
            kind: CronJob
            metadata:
              name: report
              namespace: shop
            spec:
              schedule: "0 9 * * *"
              timeZone: Europe/Berlin
              successfulJobsHistoryLimit: 3
              #spec
              jobTemplate:
                spec:
                  #job
                  template:
                    #template
                    spec:
                      #pod
                      containers: [{name: main, image: report, args: ["{{date}}"]}]
            """;

    @TempDir
    private Path folder;

    private record Result(int exit, String out, String err) {}

    private static Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = DkronCommand.line()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Result(exit, out.toString(), err.toString());
    }

    private static CronJobImporter read(String text) {
        CronJobImporter importer =
                new CronJobImporter(new CronJobConverter.Options(Optional.empty(), Optional.empty(), Map.of(), NOW));
        importer.read("-", new ByteArrayInputStream(text.getBytes(UTF_8)));
        return importer;
    }

    /** Reads the output as dkron apply does, and checks each job as a server does. */
    private static List<Map<String, Object>> parse(String yaml) {
        List<JobSource> jobs = new JobFiles(new ByteArrayInputStream(yaml.getBytes(UTF_8)), false, false)
                .read(List.of("-"))
                .jobs();
        for (JobSource job : jobs) {
            assertThat(JobJson.parse(job.json(), JobJson.Reading.of(Profile.V4, name -> false))
                            .warnings())
                    .isEmpty();
        }
        return jobs.stream().map(JobSource::fields).toList();
    }

    private static List<Map<String, Object>> jobs(String text) {
        CronJobImporter importer = read(text);
        assertThat(importer.errors()).isEmpty();
        return parse(importer.yaml());
    }

    @Test
    void aPlainCronJobKeepsTheDefaultsOfKubernetes() {
        assertThat(read(REPORT).warnings()).isEmpty();
        assertThat(jobs(REPORT)).isEqualTo(parse("""
                name: shop_report
                schedule: 0 0 9 * * *
                timezone: Europe/Berlin
                executor: kubernetes
                executor_config: {namespace: shop, template: report}
                tags: {dkron_kubernetes: "true:1"}
                retries: 6
                retry_delay: 10s
                retry_max_delay: 10m
                retry_jitter: 0
                """));
    }

    @Test
    void theOutputSaysHowToSwitchOver() {
        assertThat(read(REPORT).yaml())
                .containsSubsequence(
                        "--kubernetes-namespaces=shop\n",
                        "--kubernetes-templates=shop/report\n",
                        "GitOps",
                        "kubectl patch cronjob report -n shop -p '{\"spec\":{\"suspend\":true}}'\n",
                        "ACTIVE",
                        "dkron apply",
                        "To go back");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    ?/20 ? ? ? ?      | 0 */20 * * * *        | Mon 2026-06-01 14:20
    5/20 * * * *      | 0 5/20 * * * *        | Mon 2026-06-01 14:05
    0,,30, 9 * jul *  | 0 0,30 9 * jul *      | Wed 2026-07-01 09:00
    0 0 */2 * FRI     | 0 0 0 */2 * FRI       | Wed 2026-06-03 00:00
    0 0 */1 * FRI     | 0 0 0 * * FRI         | Fri 2026-06-05 00:00
    0 0 3,* * FRI     | 0 0 0 * * FRI         | Fri 2026-06-05 00:00
    0 0 1-31 * FRI    | 0 0 0 * * *           | Tue 2026-06-02 00:00
    0 0 20 * */3      | 0 0 0 20 * */3        | Wed 2026-06-03 00:00
    0 0 * * 1/2       | 0 0 0 * * MON,WED,FRI | Wed 2026-06-03 00:00
    0 0-12/2 * * *    | 0 0 0-12/2 * * *      | Tue 2026-06-02 00:00
    @weekly           | 0 0 0 * * 0           | Sun 2026-06-07 00:00
    0 0 31 2 *        | 0 0 0 31 2 *          | never""")
    void schedulesFireAsInKubernetes(String theirs, String ours, String next) {
        String text = REPORT.replace("0 9 * * *", theirs);
        assertThat(jobs(text).get(0)).containsEntry("schedule", ours);
        assertThat(read(text).yaml()).contains("next there: " + next, "next here:  " + next);
        assertThat(read(text).warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    '#spec'       | concurrencyPolicy: Forbid   | overlap       | queue_one
    '#spec'       | concurrencyPolicy: Replace  | overlap       | replace
    '#spec'       | startingDeadlineSeconds: 90 | misfire_grace | 1m30s
    '#spec'       | suspend: yes                | disabled      | true
    '#spec'       | <<: {suspend: true}         | disabled      | true
    '#job'        | backoffLimit: 0             | retries       | 0
    '#job'        | backoffLimit: 010           | retries       | 8
    '#job'        | backoffLimit: 2147483647    | retries       | 2147483647
    '#job'        | activeDeadlineSeconds: 45   | timeout       | 45s
    0 9 * * *     | CRON_TZ=Asia/Tokyo @daily   | timezone      | Asia/Tokyo
    0 9 * * *     | TZ=EST 0 9 * * *            | timezone      | EST
    0 9 * * *     | @every 90.5s                | schedule      | @every 1m30s
    0 9 * * *     | @every 5s                   | schedule      | @every 1m0s
    Europe/Berlin | null                        | timezone      | UTC
    report        | report.v2                   | name          | shop_report_v2""")
    void fieldsAreConverted(String from, String to, String field, String value) {
        assertThat(jobs(REPORT.replace(from, to)).get(0).get(field)).hasToString(value);
    }

    @Test
    void aBlockedRunWaitsOnlyUntilItsDeadline() {
        String forbid = REPORT + "  concurrencyPolicy: Forbid\n  startingDeadlineSeconds: ";
        assertThat(jobs(forbid + 30).get(0)).containsEntry("queue_timeout", "30s");
        assertThat(jobs(forbid + 0).get(0)).containsEntry("overlap", "skip").doesNotContainKey("queue_timeout");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    '#spec'       | suspend: true               | the job is disabled
    '#spec'       | backoffLimit: 1             | spec.backoffLimit is not kept
    '#spec'       | failedJobsHistoryLimit: 9   | spec.failedJobsHistoryLimit is not kept
    '#spec'       | "a\\nb\\u2028c: x": 1       | spec.a?b?c: x is not kept
    '#job'        | parallelism: 4              | parallelism is not kept: each attempt is one pod
    '#job'        | podFailurePolicy: {}        | podFailurePolicy is not kept
    '#job'        | activeDeadlineSeconds: 45   | each of up to 7
    '#pod'        | restartPolicy: OnFailure    | each retry gets a new pod
    [{name        | [{name: proxy}, {name       | only the container proxy decides
    0 9 * * *     | 30 2 * * *                  | when the clock changes
    0 9 * * *     | 30 2 * 10 *                 | when the clock changes
    Europe/Berlin | null                        | UTC is assumed
    batch/v1      | batch/v1beta1               | must serve the CronJob as batch/v1""")
    void whatIsNotKeptIsNamed(String from, String to, String warning) {
        String text = REPORT.replace(from, to);
        assertThat(jobs(text)).hasSize(1);
        assertThat(read(text).warnings())
                .singleElement()
                .asString()
                .startsWith("shop/report: ")
                .contains(warning);
        assertThat(read(text).yaml()).contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    '#spec' | startingDeadlineSeconds: 1.2096e+06 | misfire_grace | 336h0m0s
    '#job'  | activeDeadlineSeconds: 1.2096E6     | timeout       | 336h0m0s
    '#job'  | activeDeadlineSeconds: 86_400       | timeout       | 24h0m0s
    '#job'  | backoffLimit: 2.147483647e+09       | retries       | 2147483647
    '#job'  | backoffLimit: 010.0                 | retries       | 10
    '#job'  | backoffLimit: 300e-2                | retries       | 3
    '#job'  | backoffLimit: 0.0                   | retries       | 0
    '#job'  | backoffLimit: +3                    | retries       | 3
    '#job'  | backoffLimit: 0x1e                  | retries       | 30
    '#job'  | backoffLimit: 0o17                  | retries       | 15
    '#job'  | backoffLimit: 0b11                  | retries       | 3""")
    void numbersAreReadAsByKubectl(String from, String to, String field, String value) {
        assertThat(jobs(REPORT.replace(from, to)).get(0).get(field)).hasToString(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.5", "1e-1", "-1e0", "2.147483648e+09", "1e999999999999", "1e-999", ".inf", ".nan", "0x"})
    void aNumberMustBeWholeAndInRange(String number) {
        assertThat(read(REPORT.replace("#job", "backoffLimit: " + number)).errors())
                .singleElement()
                .asString()
                .contains("backoffLimit: must be a whole number from 0 to 2147483647, not \"" + number + "\"");
    }

    @Test
    void numbersInJsonMayHaveAnExponentAlsoWhereTheyAreDefaults() {
        String text = """
                {"kind":"CronJob","metadata":{"name":"report","namespace":"shop"},"spec":{"schedule":"0 9 * * *",
                "timeZone":"UTC","startingDeadlineSeconds":1.2096e+06,"successfulJobsHistoryLimit":3.0,
                "jobTemplate":{"spec":{"parallelism":1e0,"template":{"spec":{"containers":[{"name":"main"}]}}}}}}
                """;
        assertThat(jobs(text).get(0)).containsEntry("misfire_grace", "336h0m0s");
        assertThat(read(text).warnings()).isEmpty();
    }

    @Test
    void initContainersNeedNoWarning() {
        assertThat(read(REPORT.replace("#pod", "initContainers: [{name: a}]")).warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", status: 'True'"})
    void aPolicyThatOnlyIgnoresDisruptionsRepeatsLostAttempts(String status) {
        String text = withFailureRules("{action: Ignore, onPodConditions: [{type: DisruptionTarget" + status + "}]}");

        assertThat(jobs(text).get(0)).containsEntry("on_lost", "retry");
        assertThat(jobs(text).get(0).get("retries")).hasToString("0");
        assertThat(read(text).warnings()).singleElement().asString().contains("up to 5 times", "can overlap");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{action: Ignore}",
                "{action: FailJob, onPodConditions: [{type: DisruptionTarget}]}",
                "{action: Ignore, onPodConditions: [{type: DisruptionTarget, status: 'False'}]}",
                "{action: Ignore, onPodConditions: [{type: DisruptionTarget}, {type: ConfigIssue}]}",
                "{action: Ignore, onExitCodes: {operator: In, values: [75]}}",
                "{action: FailJob, onExitCodes: {}}, {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}"
            })
    void anyOtherFailurePolicyIsNotKept(String rules) {
        String text = withFailureRules(rules);

        assertThat(jobs(text).get(0)).doesNotContainKey("on_lost");
        assertThat(read(text).warnings()).singleElement().asString().contains("podFailurePolicy is not kept");
    }

    @Test
    void theTimeoutStartsAgainAfterADisruption() {
        String text = withFailureRules("{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}")
                + "      activeDeadlineSeconds: 45\n";

        assertThat(read(text).yaml()).contains("timeout limits each of up to 6");
    }

    private static String withFailureRules(String rules) {
        return REPORT.replace("#job", "backoffLimit: 0\n      podFailurePolicy: {rules: [" + rules + "]}");
    }

    @Test
    void anAnnotationChoosesTheMainContainer() {
        String text = REPORT.replace("[{name", "[{name: proxy}, {name")
                .replace("#template", "metadata: {annotations: {kubectl.kubernetes.io/default-container: main}}");
        assertThat(read(text).yaml()).contains("only the container main decides");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    0 9 * * *     | 0 0 9 * * *               | standard input:7: spec.schedule: needs five time fields
    0 9 * * *     | 0 9 * * 7                 | must be from 0 to 6
    0 9 * * *     | 0 9 L * *                 | day of month "L"
    0 9 * * *     | @reboot                   | Kubernetes has no schedule @reboot
    0 9 * * *     | @every 1d                 | a duration such as 1h30m
    0 9 * * *     | {{ .Values.schedule }}    | helm template
    shop          | {{ .Release.Namespace }}  | helm template
    '#spec'       | {{- if .Values.suspend }} | helm template
    Europe/Berlin | Berlin                    | spec.timeZone: unknown time zone Berlin
    shop          | null                      | --namespace
    shop          | --all                     | metadata.namespace: "--all" must be
    report        | a;$(id)                   | metadata.name: must be
    '#spec'       | concurrencyPolicy: forbid | must be Allow, Forbid or Replace, not "forbid"
    '#spec'       | suspend: maybe            | must be true or false
    '#spec'       | timeZone: UTC             | spec.timeZone: occurs twice
    '#job'        | backoffLimit: -1          | from 0 to 2147483647
    containers    | volumes                   | containers: is required
    batch/v1      | other.example/v1          | must be batch/v1
    CronJob       | Job                       | no CronJob, only Job""")
    void invalidInputIsExplained(String from, String to, String error) {
        assertThat(read(REPORT.replace(from, to)).errors())
                .singleElement()
                .asString()
                .contains(error);
    }

    @Test
    void emptyRepeatedAndOversizedInputIsRefused() {
        assertThat(read("").errors()).containsExactly("the input contains no CronJob");
        assertThat(read(REPORT + "---\n" + REPORT).errors().get(0)).contains("is also in standard input:1");
        assertThat(read(" ".repeat(9 << 20)).errors().get(0)).contains("larger than 8 MiB");
        assertThat(read("- 1\n".repeat(400_000)).errors().get(0)).contains("more than 400000 keys and values");
        assertThat(read("- ".repeat(100_000)).errors().get(0)).contains("nested too deeply");
    }

    @Test
    void listsDocumentsAndOtherKindsCanBeMixed() {
        String text = "---\n# empty\n---\nkind: Secret\n---\n" + REPORT + "---\nkind: List\nitems:\n- kind: Pod\n-\n"
                + REPORT.replace("shop", "staging").indent(2);
        assertThat(jobs(text)).extracting(job -> job.get("name")).containsExactly("shop_report", "staging_report");
        assertThat(read(text).warnings()).containsExactly("skipped objects of other kinds: Pod, Secret");
    }

    @Test
    void theJsonOfTheApiIsRead() {
        assertThat(jobs("""
                {"kind":"CronJobList","items":[{"metadata":{"name":"report","namespace":"shop"},
                \t"spec":{"schedule":"0 9 * * *","timeZone":"Europe\\/Berlin","suspend":false,
                \t\t"jobTemplate":{"spec":{"template":{"spec":{"containers":[{"name":"main"}]}}}}}}]}
                """)).isEqualTo(jobs(REPORT));
    }

    @Test
    void optionsFillInWhatAFileOmits() throws IOException {
        Path full = Files.writeString(folder.resolve("full.yaml"), REPORT.replace("\n", "\r\n"), UTF_16);
        Path bare = Files.writeString(folder.resolve("bare.yaml"), REPORT.replaceAll("shop|Europe/Berlin", ""));
        Result result = run(
                "import",
                "cronjob",
                full.toString(),
                "--namespace=ops",
                bare.toString(),
                "--timezone=Asia/Tokyo",
                "--tag=cluster=east");
        assertThat(result.exit()).as(result.err()).isZero();
        List<Map<String, Object>> jobs = parse(result.out());
        assertThat(jobs.get(0)).containsEntry("name", "shop_report").containsEntry("timezone", "Europe/Berlin");
        assertThat(jobs.get(1))
                .containsEntry("name", "ops_report")
                .containsEntry("timezone", "Asia/Tokyo")
                .containsEntry("tags", Map.of("cluster", "east", "dkron_kubernetes", "true:1"));
    }

    @Test
    void oneBadFilePreventsAllOutput() throws IOException {
        Path good = Files.writeString(folder.resolve("good.yaml"), REPORT);
        Result result = run(
                "import",
                "cronjob",
                good.toString(),
                folder.resolve("gone.yaml").toString());
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("gone.yaml: there is no such file");
    }

    @Test
    void eachKindTakesOnlyItsOwnArguments() {
        assertThat(run("import", "cronjob", "a", "--name=b").err()).contains("--name does not apply");
        assertThat(run("import", "crontab", "a", "b").err()).contains("takes one source");
        assertThat(run("import", "spring", "0 0 9 * * *").exit()).isZero();
    }
}
