package io.dkron.cdi.internal;

import io.dkron.worker.internal.OutboxMode;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/** The application's settings and optional libraries. */
public final class Environment {
    private static final boolean QUARKUS = hasClass("io.quarkus.arc.Arc");

    private Environment() {}

    public static Optional<String> setting(String key) {
        Optional<String> value = ConfigProvider.getConfig().getOptionalValue(key, String.class);
        return key.equals("dkron.version") ? value.or(() -> setting("quarkus.application.version")) : value;
    }

    public static boolean isEnabled() {
        return flag("dkron.enabled", true);
    }

    public static boolean runsWorker() {
        return isEnabled() && !flag("dkron.schedule-only", false);
    }

    public static OutboxMode outboxMode() {
        return OutboxMode.of(ConfigProvider.getConfig().getOptionalValue("dkron.outbox", Boolean.class));
    }

    private static boolean flag(String key, boolean fallback) {
        return ConfigProvider.getConfig().getOptionalValue(key, Boolean.class).orElse(fallback);
    }

    public static boolean isQuarkus() {
        return QUARKUS;
    }

    public static boolean hasClass(String name) {
        return Environment.class.getClassLoader().getResource(name.replace('.', '/') + ".class") != null;
    }
}
