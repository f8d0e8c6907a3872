package io.dkron.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** A Spring Boot application with a real worker. Its beans get this object injected, and record their calls in it. */
final class TestApplication {
    private static final Logger STARTER_LOG = Logger.getLogger("io.dkron.spring");

    final FakeServer server = new FakeServer();
    final List<String> calls = new CopyOnWriteArrayList<>();
    final List<String> warnings = new CopyOnWriteArrayList<>();
    final CountDownLatch release = new CountDownLatch(1);
    final Map<String, Object> settings = new HashMap<>(Map.of(
            "dkron.app", "app",
            "dkron.servers", server.url(),
            "dkron.adopt-scheduled", "true",
            "dkron.ready-timeout", "1h",
            "spring.main.banner-mode", "off",
            "spring.main.log-startup-info", "false"));
    final Map<String, Object> singletons = new HashMap<>();
    volatile ConfigurableApplicationContext context;

    private final Handler recorder = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().equals(Level.WARNING)) {
                warnings.add(line.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    abstract static class RecordingBean {
        @Autowired
        TestApplication app;
    }

    @ImportAutoConfiguration({DkronAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    static class Starter {}

    static ConditionFactory await() {
        return Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .dontCatchUncaughtExceptions();
    }

    void start(Class<?>... beans) {
        SpringApplication application = new SpringApplication(Starter.class);
        application.addPrimarySources(List.of(beans));
        application.setRegisterShutdownHook(false);
        application.addInitializers(this::initialize);
        application.setDefaultProperties(settings); // spring.main.* is read before the initializers run
        application.run();
    }

    void initialize(ConfigurableApplicationContext created) {
        context = created;
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
        context.getBeanFactory().registerSingleton("testApplication", this);
        singletons.forEach(context.getBeanFactory()::registerSingleton);
        STARTER_LOG.addHandler(recorder);
    }

    /** Records a call, and blocks it until the test releases it. */
    void block(String call) throws InterruptedException {
        calls.add(call);
        release.await();
    }

    void awaitCall(String call) {
        await().untilAsserted(() -> assertThat(calls).contains(call));
    }

    void assertWarning(String... parts) {
        assertThat(warnings).anySatisfy(warning -> assertThat(warning).contains(parts));
    }

    void close() {
        release.countDown();
        if (context != null) {
            context.close();
        }
        server.close();
        STARTER_LOG.removeHandler(recorder);
    }
}
