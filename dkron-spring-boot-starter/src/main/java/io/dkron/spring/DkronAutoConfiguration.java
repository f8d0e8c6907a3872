package io.dkron.spring;

import io.dkron.client.DkronClient;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import io.dkron.worker.ObservationInterceptor;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Runs the beans' {@code @DkronJob} and {@code @DkronTask} methods in a worker. A {@link DkronWorker.Builder} bean replaces the settings. */
@AutoConfiguration
public class DkronAutoConfiguration {
    DkronAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    JobRegistry dkronJobRegistry(ConfigurableListableBeanFactory beans) {
        return new JobRegistry(TaskBeans.converter(beans));
    }

    @Bean
    JobScanner dkronJobScanner(ConfigurableListableBeanFactory beans, JobRegistry jobs) {
        return new JobScanner(beans, jobs);
    }

    @Bean
    WorkerLifecycle dkronWorkerLifecycle(ConfigurableApplicationContext context, JobRegistry jobs) {
        return new WorkerLifecycle(context, jobs);
    }

    /** Not named {@code dkronClient}, which an application may use for a class of its own. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    DkronClient dkronStarterClient(Environment environment, ObjectProvider<DkronWorker.Builder> builder) {
        SpringSettings settings = new SpringSettings(environment);
        if (!settings.isEnabled()) {
            return DkronClient.offline("dkron.enabled is false");
        }
        DkronWorker.Builder custom = builder.getIfAvailable();
        return custom == null
                ? DkronWorker.clientFromSettings(settings::get)
                : custom.localIfSet(settings::get).client();
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    DkronTasks dkronStarterTasks(ConfigurableListableBeanFactory beans, Environment environment, JobRegistry jobs) {
        return TaskBeans.tasks(beans, new SpringSettings(environment), jobs);
    }

    @Bean
    static ShedLockGuard dkronShedLockGuard() {
        return new ShedLockGuard();
    }

    @Bean
    static ScheduledAdopter.Installer dkronScheduledAdopterInstaller(Environment environment) {
        return new ScheduledAdopter.Installer(new SpringSettings(environment));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.observation.ObservationRegistry")
    static class Observations {
        /** Outermost, so that the application's interceptors are part of the trace. */
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        @ConditionalOnMissingBean
        ObservationInterceptor dkronObservationInterceptor(ObjectProvider<ObservationRegistry> registry) {
            return new ObservationInterceptor(registry.getIfUnique(() -> ObservationRegistry.NOOP));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    @ConditionalOnProperty(name = "dkron.outbox", matchIfMissing = true)
    static class OutboxMetrics {
        @Bean
        MeterBinder dkronOutboxMetrics(WorkerLifecycle worker) {
            return registry -> TimeGauge.builder(
                            "dkron.outbox.age",
                            () -> worker.outboxAge().orElse(Duration.ZERO).toMillis(),
                            TimeUnit.MILLISECONDS)
                    .description("How long the oldest row of dkron_outbox has waited")
                    .register(registry);
        }
    }

    /** Spring Boot 4 moved the health API, so there is one of these for each version. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnProperty(name = "management.health.dkron.enabled", matchIfMissing = true)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "dkronHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator dkronHealthIndicator(WorkerLifecycle worker) {
            return () -> org.springframework.boot.actuate.health.Health.status(worker.health())
                    .withDetails(worker.details())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnProperty(name = "management.health.dkron.enabled", matchIfMissing = true)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "dkronHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator dkronHealthIndicator(WorkerLifecycle worker) {
            return () -> org.springframework.boot.health.contributor.Health.status(worker.health())
                    .withDetails(worker.details())
                    .build();
        }
    }
}
