package io.dkron.cli.doc;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Setting.Trait;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The reference of all settings in Markdown. A test checks that {@code docs/6-reference/configuration.md} equals it. */
public final class ConfigurationReference {
    private static final String HEAD = """
            # Configuration

            <!-- Generated from io.dkron.core.config.Setting; change it there. -->

            A setting has one name in four places. For `http-addr` these are:

            | where | how |
            |---|---|
            | command line | `--http-addr :8080` or `--http-addr=:8080` |
            | environment | `DKRON_HTTP_ADDR=:8080` |
            | file | `http-addr: ":8080"` |
            | MicroProfile Config (stock Open Liberty) | `dkron.http-addr`, so the environment too |

            Flags take precedence over the environment, the environment over the file, the file over the defaults. All
            errors are reported at once, each with its source. The value of a boolean flag is optional and follows a
            `=`. A list flag may be repeated, and each text is split at commas by CSV rules. An empty variable counts as
            unset. `DKRON_TAG` is split at spaces too.

            The file is the one named by `config`, or else the first `dkron.EXT` in `/etc/dkron`, `$HOME/.dkron` and
            `./config`, with EXT in the order json, toml, yaml, yml, properties. It may have 3 MiB, and a value in YAML 2,000,000 characters.
            Its keys may use `_` for `-`. A list
            is written as a list or as one text, split at commas. A malformed file is an error with its line.

            A key or a `DKRON_*` variable that nearly matches a setting, such as `require-logins`, is an error. Any other unknown
            key causes a warning. Other variables are ignored, such as the service links of Kubernetes.

            Control characters and line breaks are refused, except in templates and secrets. `node-name` must not
            contain slashes, backslashes or quotes either, since it is part of paths and headers.

            ## Durations and sizes

            A duration is written `500ms`, `10s`, `1h30m`. A size is a number of bytes, or has a unit in any case. `1MB`
            means less in a setting than in a job, where it keeps the meaning of the original Dkron:

            | where | `1MB` is | units |
            |---|---|---|
            | settings | 1,000,000 bytes | `B`; `kB`, `MB`, `GB` (powers of 1000); `KiB`, `MiB`, `GiB` (powers of 1024); whole numbers only |
            | a job's `mem_limit`, `shm_size` and `keep_logs.size` | 1,048,576 bytes | `B`; `KB`, `MB`, `GB`, `TB`, also without the `B` (powers of 1024); fractions too |

            """;

    /** By the first setting of each. */
    private static final NavigableMap<Setting, String> TOPICS = new TreeMap<>(Map.ofEntries(
            Map.entry(Setting.CONFIG, "Node"),
            Map.entry(Setting.HTTP_ADDR, "API and dashboard"),
            Map.entry(Setting.STOP_JOBS, "Runs"),
            Map.entry(Setting.AUDIT_FILE, "Audit"),
            Map.entry(Setting.BACKUP_DIR, "Backups"),
            Map.entry(Setting.BACKEND, "Store"),
            Map.entry(Setting.BIND_ADDR, "Cluster"),
            Map.entry(Setting.MAIL_HOST, "Notifications"),
            Map.entry(Setting.STATSD_ADDR, "Metrics and traces"),
            Map.entry(Setting.HTTP_USER, "Logins and certificates"),
            Map.entry(Setting.INTERFACE, "Names of other versions")));

    private ConfigurationReference() {}

    /** The whole page. */
    public static String page() {
        StringBuilder page = new StringBuilder(HEAD);
        TOPICS.forEach((first, topic) -> {
            page.append(first == TOPICS.firstKey() ? "" : "\n").append("## " + topic + "\n\n");
            rows(
                    page,
                    setting -> TOPICS.floorKey(setting) == first
                            && !setting.is(Trait.LATER)
                            && !setting.is(Trait.IGNORED)
                            && !setting.is(Trait.REFUSED));
        });
        page.append("\n## Not available yet\n\nSetting one of these is an error.\n\n");
        rows(page, setting -> setting.is(Trait.LATER));
        page.append("\n## Known from other versions\n\nAccepted with a warning, but without effect: ")
                .append(names(setting -> setting.is(Trait.IGNORED)))
                .append(".\nAn error when enabled, since ignoring them would silently weaken security: ")
                .append(names(setting -> setting.is(Trait.REFUSED)))
                .append(".\n");
        return page.toString();
    }

    private static List<Setting> settings(Predicate<Setting> wanted) {
        return Arrays.stream(Setting.values()).filter(wanted).toList();
    }

    private static String names(Predicate<Setting> wanted) {
        return String.join(
                ", ",
                settings(wanted).stream()
                        .map(setting -> "`" + setting.key() + "`")
                        .toList());
    }

    private static void rows(StringBuilder page, Predicate<Setting> wanted) {
        page.append("| name | type | default | meaning |\n|---|---|---|---|\n");
        for (Setting setting : settings(wanted)) {
            page.append("| `").append(setting.key()).append("` | ");
            page.append(type(setting)).append(" | ");
            page.append(setting.fallback().isEmpty() ? "" : "`" + setting.fallback() + "`");
            page.append(" | ").append(setting.text()).append(where(setting)).append(" |\n");
        }
    }

    private static String type(Setting setting) {
        return setting.choices().isEmpty()
                ? setting.type().label()
                : String.join(
                        ", ",
                        setting.choices().stream().map(word -> "`" + word + "`").toList());
    }

    private static String where(Setting setting) {
        String secret = setting.is(Trait.SECRET) ? "; secret, never shown" : "";
        if (setting.is(Trait.FILE_ONLY)) {
            return secret + " (file only)";
        }
        if (setting.is(Trait.NOT_A_FLAG)) {
            return secret + " (environment and file)";
        }
        return secret + (setting.is(Trait.NOT_IN_FILE) ? " (not in a file)" : "");
    }
}
