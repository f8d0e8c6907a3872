package io.dkron.core.config;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Settings of release 1.0.0 that must stop the start, since their users would otherwise rely on something that no longer holds. */
public final class RemovedSettings {
    private static final Map<String, String> ADVICE = Map.of(
            "hold-features",
            "no longer exists; remove it. The way back to the earlier release is the backup that the leader writes before it"
                    + " migrates the store: see docs/5-operations/upgrading.md");

    private RemovedSettings() {}

    /** Continues a sentence that begins with the setting's name; empty unless the key is that of such a setting. */
    public static Optional<String> advice(String key) {
        return Optional.ofNullable(ADVICE.get(key.toLowerCase(Locale.ROOT).replace('_', '-')));
    }
}
