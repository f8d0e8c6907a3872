package io.dkron.spring;

import io.dkron.worker.DkronWorker;
import io.dkron.worker.JobRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Runs the beans' {@code @DkronJob} methods in a worker. A {@link DkronWorker.Builder} bean replaces the settings. */
@AutoConfiguration
public class DkronAutoConfiguration {
    DkronAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    JobRegistry dkronJobRegistry() {
        return new JobRegistry();
    }

    @Bean
    JobScanner dkronJobScanner(ConfigurableListableBeanFactory beans, JobRegistry jobs) {
        return new JobScanner(beans, jobs);
    }

    @Bean
    WorkerLifecycle dkronWorkerLifecycle(
            Environment environment, JobRegistry jobs, ObjectProvider<DkronWorker.Builder> builder) {
        return new WorkerLifecycle(new SpringSettings(environment), jobs, builder);
    }

    @Bean
    static ScheduledAdopter.Installer dkronScheduledAdopterInstaller(Environment environment) {
        return new ScheduledAdopter.Installer(new SpringSettings(environment));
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
