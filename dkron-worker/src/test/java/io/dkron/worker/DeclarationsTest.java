package io.dkron.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.client.JsonMap;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class DeclarationsTest {
    private final JobRegistry jobs = new JobRegistry();

    static class Base {
        @DkronJob
        void fetchRates() throws IOException {}
    }

    static class Billing extends Base {
        @Override
        void fetchRates() throws IOException {
            throw new IOException("from the subclass");
        }

        @DkronJob(
                name = "invoices",
                schedule = "0 0 6 * * *",
                timezone = "Europe/Berlin",
                overlap = Overlap.SKIP,
                retries = 2,
                timeout = "1h30m",
                fields = "{\"exclude\":[\"holidays\"]}")
        void write(JobRun run) {}

        @DkronJob(
                after = {"invoices", "fetch-rates"},
                overlap = Overlap.QUEUE_ONE)
        void mail() {}
    }

    @Test
    void aDeclarationPrintsNoValues() {
        assertThat(JobDeclaration.named("mail").with("params", Map.of("to", Map.of("default", "anna"))))
                .hasToString("mail {\"params\":\"hidden\"}");
    }

    @Test
    void onlyWhatTheAnnotationsSetIsDeclared() {
        jobs.addAnnotated(new Billing());

        assertThat(jobs.declarations())
                .map(job -> job.toJson("b"))
                .containsExactly(JsonMap.parse("{\"name\":\"fetch-rates\"}"), JsonMap.parse("""
                        {"name":"invoices","schedule":"0 0 6 * * *","timezone":"Europe/Berlin","overlap":"skip",
                         "retries":2,"timeout":"1h30m","exclude":["holidays"]}"""), JsonMap.parse("""
                        {"name":"mail","overlap":"queue_one","needs":[{"job":"b-invoices"},{"job":"b-fetch-rates"}]}"""));
    }

    static class Branches {
        @DkronJob(
                after = "fetch-rates",
                needs =
                        @DkronNeed(
                                job = "invoices",
                                when = {"mode=new", "mode=a=b"},
                                optional = true),
                when = "dry=false",
                allowFailure = true,
                chainTimeout = "1d12h")
        void check() {}
    }

    @Test
    void conditionsAreDeclaredWithTheFullNamesOfParents() {
        jobs.addAnnotated(new Branches());
        assertThatIllegalArgumentException().isThrownBy(jobs::declarations).withMessageContaining("runs after");

        assertThat(jobs.addAnnotated(new Billing()).declarations())
                .map(job -> job.toJson("b"))
                .contains(JsonMap.parse("""
                        {"name":"check","when":{"dry":["false"]},"allow_failure":true,"chain_timeout":"36h",
                         "needs":[{"job":"b-fetch-rates"},
                                  {"job":"b-invoices","on":"success","when":{"mode":["new","a=b"]},"optional":true}]}"""));
    }

    @Test
    void aConditionWithSpacesAroundItsSignIsRefused() {
        Object spaced = new Object() {
            @DkronJob(when = "mode = all")
            void check() {}
        };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.addAnnotated(spaced))
                .withMessageContaining("key=value");
    }

    @Test
    void anOverridingMethodIsCalledAndItsExceptionIsNotWrapped() {
        JobHandler handler = jobs.addAnnotated(new Billing()).handler("fetch-rates");

        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> handler.run(new ActiveRun("b", JsonMap.of(Map.of()))))
                .withMessage("from the subclass");
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of("has no method with @DkronJob", new Object()),
                Arguments.of("neither private nor static", new Object() {
                    @DkronJob
                    private void a() {}
                }),
                Arguments.of("must take nothing, or a JobRun", new Object() {
                    @DkronJob
                    void a(String text) {}
                }),
                Arguments.of("must return void", new Object() {
                    @DkronJob
                    List<String> a() {
                        return List.of();
                    }
                }),
                Arguments.of("six fields, seconds first", new Object() {
                    @DkronJob(schedule = "0 6 * * *")
                    void a() {}
                }),
                Arguments.of("timeout must be a duration", new Object() {
                    @DkronJob(timeout = "PT5M")
                    void a() {}
                }),
                Arguments.of("the name of a job", new Object() {
                    @DkronJob(name = "Send mail")
                    void a() {}
                }),
                Arguments.of(".a: invalid JSON", new Object() {
                    @DkronJob(fields = "{exclude}")
                    void a() {}
                }),
                Arguments.of("a runs after b, but the jobs are [a]", new Object() {
                    @DkronJob(after = "b")
                    void a() {}
                }),
                Arguments.of("two jobs are named a", new Object() {
                    @DkronJob
                    void a() {}

                    @DkronJob(name = "a")
                    void b() {}
                }));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void aMistakeShowsWithoutAServer(String message, Object bean) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.addAnnotated(bean).declarations())
                .withMessageContaining(message);
    }

    @Test
    void aResultThatWouldFailTheRunIsRefusedAtTheCall() {
        JobRun run = new ActiveRun("b", JsonMap.of(Map.of()));
        run.result("a", "x".repeat(20_000));
        run.result("a", "y".repeat(20_000));

        assertThatIllegalArgumentException().isThrownBy(() -> run.result("b", "z".repeat(20_000)));
        assertThatIllegalArgumentException().isThrownBy(() -> run.result("1st", ""));
        assertThatIllegalArgumentException().isThrownBy(() -> run.result("k".repeat(129), ""));
        assertThatIllegalArgumentException().isThrownBy(() -> run.result("A", ""));
        assertThatIllegalArgumentException().isThrownBy(() -> run.result("c", "\0"));
        assertThatIllegalArgumentException().isThrownBy(() -> run.result("c", "\ud800"));

        JobRun task = new ActiveRun("b", JsonMap.of(Map.of("task", Map.of("key", "k"))));
        task.result("a", "x".repeat(4_000));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> task.result("b", "x".repeat(100)))
                .withMessageContaining("4 KiB");
    }

    @Test
    void allWrongSettingsAreNamedAtOnce() {
        Map<String, String> settings =
                Map.of("dkron.app", "Billing", "dkron.slots", "0", "dkron.shutdown-timeout", "20");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> DkronWorker.fromSettings(key -> Optional.ofNullable(settings.get(key))))
                .withMessageContainingAll(
                        "dkron.app: the name",
                        "dkron.servers: is missing",
                        "dkron.slots: ",
                        "dkron.shutdown-timeout: ");
    }

    @Test
    void aDashIsNoScheduleAndPoolsAreNamedAfterTheApplication() {
        JobDeclaration job = jobs.addAnnotated(new Object() {
                    @DkronJob(schedule = "-", pools = "db")
                    void a() {}
                })
                .declarations()
                .get(0);

        assertThat(job.toJson("staging")).hasToString("{\"name\":\"a\",\"pools\":{\"staging-db\":1}}");
    }

    @ParameterizedTest
    @CsvSource({
        "? * 2-6, in Quartz 1 is Sunday",
        "? * 6#3, in Quartz",
        "1-7 * MON, only when both do",
        "* * */2, in Spring on Monday",
        "? * MON-FRI,",
        "? * FRI#3,",
        "* * 1-5,",
        "1 * ?,"
    })
    void daysThatOtherSchedulersReadDifferentlyGetAWarning(String days, String expected) {
        Optional<String> warning =
                CronDialects.warning(JobDeclaration.named("a").withSchedule("TZ=UTC 0 0 6 " + days));

        assertThat(warning.orElse("none")).contains(expected == null ? "none" : expected);
    }

    static class Idempotent {
        @DkronJob(onLost = OnLost.RETRY)
        void job() {}

        @DkronTask(onLost = OnLost.RETRY)
        void task() {}

        @DkronJob(fields = "{\"on_lost\": \"retry\"}")
        void field() {}

        @DkronJob
        void plain() {}
    }

    @Test
    void onLostIsDeclaredOnlyIfItIsNotTheDefault() {
        assertThat(new JobRegistry().addAnnotated(new Idempotent()).declarations())
                .map(job -> job.name() + " " + job.fields().string("on_lost").orElse("undeclared"))
                .containsExactlyInAnyOrder("job retry", "task retry", "field retry", "plain undeclared");
        assertThat(JobDeclaration.named("a")
                        .withOnLost(OnLost.RETRY)
                        .withOnLost(OnLost.WAIT)
                        .fields()
                        .asMap())
                .isEmpty();
    }
}
