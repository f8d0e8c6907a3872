package io.dkron.agent.process;

import io.dkron.core.config.Setting;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Which variables of a node's environment can hold one of its secrets. Jobs must not get them; all others stay, since
 * jobs may rely on them. Stateless.
 */
public final class SecretVariables {
    private static final String PREFIX = "DKRON_";

    /** Flags of the node's own JVM; its arguments on Windows; and what Open Liberty's script creates for the node's key store. */
    private static final Set<String> OF_THE_NODE = Set.of("DKRON_JAVA_OPTS", "_DK_ARGUMENTS", "KEYSTORE_PASSWORD");

    /** What every JVM reads, those of jobs too. */
    private static final Set<String> OF_ANY_JVM = Set.of(
            "JAVA_TOOL_OPTIONS",
            "_JAVA_OPTIONS",
            "JDK_JAVA_OPTIONS",
            "OPENJ9_JAVA_OPTIONS",
            "IBM_JAVA_OPTIONS",
            "JVM_ARGS");

    /** Many services take their key in the body of a request. */
    private static final Set<Setting> TEMPLATES =
            EnumSet.of(Setting.MAIL_PAYLOAD, Setting.WEBHOOK_PAYLOAD, Setting.PRE_WEBHOOK_PAYLOAD);

    private static final Pattern SECRET_NAME = Pattern.compile("PASS|PWD|SECRET|TOKEN|CREDENTIAL|KEYS?$");
    private static final Pattern NAME_OF_FILE = Pattern.compile("_(FILE|PATH|DIR)$");

    /** {@code user:password@host}, {@code -Dx.password=y}, {@code ?token=x}, and settings of the node as properties. */
    private static final Pattern SECRET_VALUE = Pattern.compile(
            "(?i):[^\\s@]{0,500}+@|(pass|pwd|secret|token|credential)[\\w.-]{0,50}[=:]|key[=:]|-Ddkron\\.");

    private SecretVariables() {}

    /** Removes them from a copy of the environment. */
    public static void removeFrom(Map<String, String> environment) {
        environment.entrySet().removeIf(variable -> isSecret(variable.getKey(), variable.getValue()));
    }

    /** @param name in any spelling that MicroProfile Config takes: {@code DKRON_ENCRYPT}, {@code dkron.encrypt} */
    static boolean isSecret(String name, String value) {
        String known = name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
        if (OF_THE_NODE.contains(known)) {
            return true;
        }
        if (OF_ANY_JVM.contains(known)) {
            return SECRET_VALUE.matcher(value).find();
        }
        return known.startsWith(PREFIX)
                && (isSecretName(known.substring(PREFIX.length()))
                        || SECRET_VALUE.matcher(value).find());
    }

    private static boolean isSecretName(String name) {
        Optional<Setting> setting = Setting.named(name);
        return setting.isPresent()
                ? setting.get().is(Setting.Trait.SECRET) || TEMPLATES.contains(setting.get())
                : SECRET_NAME.matcher(name).find()
                        && !NAME_OF_FILE.matcher(name).find();
    }
}
