package io.dkron.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.dkron.client.JsonMap;
import io.dkron.worker.DkronJob;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.JobRun;
import io.dkron.worker.test.Attempt;
import io.dkron.worker.test.TestClock;
import io.dkron.worker.test.TestWorker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

class DkronAutoConfigurationTest {
    @AutoClose
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private final Map<String, Object> settings = new HashMap<>(Map.of("dkron.enabled", "false"));

    @EnableCaching
    @EnableScheduling
    static class Framework {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    @Lazy
    static class Invoices {
        @DkronJob(schedule = "${invoices.cron:@daily}", timeout = "${invoices.timeout}")
        @CacheEvict(cacheNames = "prices", allEntries = true)
        void sendAll(JobRun run) {
            run.result("sent", "17");
        }
    }

    static class Legacy {
        @Scheduled(cron = "${legacy.cron}", zone = "GMT+2")
        @CacheEvict(cacheNames = "prices", allEntries = true)
        public void closeDay() {}

        @Scheduled(fixedRate = 5, initialDelay = 1, timeUnit = TimeUnit.MINUTES)
        @Scheduled(fixedDelayString = "PT30S")
        void sync() throws IOException {
            throw new IOException("no route");
        }

        @Scheduled(cron = "-")
        void off() {}
    }

    static class Ticker {
        @Scheduled(fixedRate = 500)
        void tick() {}
    }

    static class Detached {
        @DkronJob
        @Async
        void work() {}
    }

    static class Twice {
        @DkronJob
        @Scheduled(cron = "@daily")
        void work() {}
    }

    private JobRegistry start(Class<?>... beans) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
        context.register(Framework.class, DkronAutoConfiguration.class);
        List.of(beans).forEach(context::register);
        context.refresh();
        return context.getBean(JobRegistry.class);
    }

    private Attempt run(String job) {
        return new TestWorker("app", context.getBean(JobRegistry.class), TestClock.at(Instant.EPOCH))
                .run(job)
                .get(0);
    }

    private void assertThatTheInterceptorAppliesTo(String job) {
        CacheManager caches = context.getBean(CacheManager.class);
        caches.getCache("prices").put("a", 1);

        assertThat(run(job).failure()).isEmpty();
        assertThat(caches.getCache("prices").get("a")).isNull();
    }

    private int localTasks() {
        return context.getBean(ScheduledTaskHolder.class).getScheduledTasks().size();
    }

    @Test
    void aMethodIsDeclaredWithItsPlaceholdersAndCalledThroughTheProxy() {
        settings.put("invoices.timeout", "5m");

        assertThat(start(Invoices.class).declarations())
                .map(JobDeclaration::toString)
                .containsExactly("send-all {\"schedule\":\"@daily\",\"timeout\":\"5m\"}");
        assertThatTheInterceptorAppliesTo("send-all");
    }

    @Test
    void scheduledMethodsStayWithSpringByDefault() {
        assertThat(start(Ticker.class).declarations()).isEmpty();
        assertThat(localTasks()).isEqualTo(1);
    }

    @Test
    void adoptedMethodsRunAsJobsAndNoLongerLocally() {
        settings.putAll(Map.of(
                "dkron.adopt-scheduled", "true", "legacy.cron", "0 0 18 * * 1-5", "dkron.keep-local", "ticker-tick"));

        assertThat(start(Legacy.class, Ticker.class).declarations())
                .map(job -> job.toString().replace('"', '\''))
                .containsExactly(
                        "legacy-close-day {'overlap':'skip','schedule':'0 0 18 * * MON,TUE,WED,THU,FRI',"
                                + "'timezone':'Etc/GMT-2'}",
                        "legacy-sync {'overlap':'skip','schedule':'@every 300s'}",
                        "legacy-sync-2 {'overlap':'skip','schedule':'@after 30s'}");
        assertThat(localTasks()).isEqualTo(1);
        assertThatTheInterceptorAppliesTo("legacy-close-day");
        assertThat(run("legacy-sync").failure()).containsInstanceOf(IOException.class);
    }

    @Test
    void adoptedMethodsCanRunAtLeastOnce() {
        settings.putAll(Map.of(
                "dkron.adopt-scheduled", "true", "legacy.cron", "0 0 18 * * *", "dkron.adopted-on-lost", "retry"));

        assertThat(start(Legacy.class).declarations())
                .map(job -> job.fields().asMap().get("on_lost"))
                .containsExactly("retry", "retry", "retry");
    }

    @Test
    void anUnknownChoiceForLostRunsFailsTheStart() {
        settings.putAll(Map.of("dkron.adopt-scheduled", "true", "dkron.adopted-on-lost", "again"));

        assertThatException().isThrownBy(() -> start(Legacy.class)).withMessageContaining("dkron.adopted-on-lost");
    }

    @Test
    void aScheduleWithoutAnEquivalentFailsTheStart() {
        settings.put("dkron.adopt-scheduled", "true");

        assertThatException()
                .isThrownBy(() -> start(Ticker.class))
                .withMessageContainingAll("Ticker.tick", "500 ms", "list ticker-tick in dkron.keep-local");
    }

    @Test
    void anAsynchronousMethodFailsTheStart() {
        assertThatException().isThrownBy(() -> start(Detached.class)).withMessageContaining("must not be @Async");
    }

    @Test
    void aMethodThatWouldRunTwiceFailsTheStart() {
        assertThatException().isThrownBy(() -> start(Twice.class)).withMessageContaining("would run twice");
    }

    @Test
    void jobsWithoutSettingsFailTheStart() {
        settings.putAll(Map.of("dkron.enabled", "true", "invoices.timeout", "5m"));

        assertThatException()
                .isThrownBy(() -> start(Invoices.class))
                .havingRootCause()
                .withMessageContainingAll("dkron.app", "dkron.servers");
    }

    @Test
    void anApplicationWithoutJobsNeedsNoSettings() {
        settings.clear();
        start();

        assertThat(context.getBean(WorkerLifecycle.class).health()).isEqualTo("UNKNOWN");
    }

    @Test
    void serversMayBeAListAndTheVersionIsTheApplications() {
        settings.putAll(Map.of(
                "dkron.servers[0]", "http://a", "dkron.servers[1]", "http://b", "spring.application.version", 2));
        start();
        SpringSettings read = new SpringSettings(context.getEnvironment());

        assertThat(read.get("dkron.servers")).contains("http://a,http://b");
        assertThat(read.get("dkron.version")).contains("2");
    }

    @Test
    void theMetadataDescribeEverySettingOfTheWorker() throws IOException {
        List<String> keys = new ArrayList<>();
        assertThatException()
                .isThrownBy(() -> DkronWorker.fromSettings(key -> {
                    keys.add(key);
                    return Optional.empty();
                }));

        List<String> described = new ArrayList<>();
        for (URL file : Collections.list(
                getClass().getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream in = file.openStream()) {
                JsonMap.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .objects("properties")
                        .forEach(property ->
                                described.add(property.string("name").orElseThrow()));
            }
        }
        assertThat(described).containsAll(keys);
    }
}
