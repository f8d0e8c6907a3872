package io.dkron.spring;

import io.dkron.worker.OnLost;
import io.dkron.worker.internal.OutboxMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The settings {@code dkron.*} in all the forms that Spring Boot accepts. */
final class SpringSettings {
    private final Binder binder;

    SpringSettings(Environment environment) {
        this.binder = Binder.get(environment);
    }

    /** A setting of the worker. */
    Optional<String> get(String key) {
        return switch (key) {
            case "dkron.servers" -> Optional.of(String.join(",", list(key)));
            case "dkron.version" -> text(key).or(() -> text("spring.application.version"));
            default -> text(key);
        };
    }

    boolean isEnabled() {
        return binder.bind("dkron.enabled", Boolean.class).orElse(true);
    }

    boolean runsWorker() {
        return isEnabled() && !binder.bind("dkron.schedule-only", Boolean.class).orElse(false);
    }

    OutboxMode outboxMode() {
        return OutboxMode.of(
                binder.bind("dkron.outbox", Boolean.class).map(Optional::of).orElse(Optional.empty()));
    }

    boolean adoptsScheduled() {
        return binder.bind("dkron.adopt-scheduled", Boolean.class).orElse(false);
    }

    OnLost adoptedOnLost() {
        return binder.bind("dkron.adopted-on-lost", OnLost.class).orElse(OnLost.WAIT);
    }

    Duration readyTimeout() {
        Duration timeout = binder.bind("dkron.ready-timeout", Duration.class).orElse(Duration.ofMinutes(1));
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("dkron.ready-timeout: must not be negative, not " + timeout);
        }
        return timeout;
    }

    List<String> keptLocal() {
        return list("dkron.keep-local");
    }

    private Optional<String> text(String key) {
        return Optional.ofNullable(binder.bind(key, String.class).orElse(null));
    }

    private List<String> list(String key) {
        return binder.bind(key, Bindable.listOf(String.class)).orElse(List.of());
    }
}
