package io.dkron.cli.launch;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.config.HttpCertificate;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks that files and directories named in the settings exist, before anything starts. Stateless. */
final class NamedFiles {
    private static final List<Setting> FILES = List.of(
            Setting.CERT_FILE,
            Setting.KEY_FILE,
            Setting.TRUSTED_CA_FILE,
            Setting.MAIL_CA_FILE,
            Setting.OUTBOUND_CA_FILE,
            Setting.HTTP_CERT_FILE,
            Setting.HTTP_KEY_FILE,
            Setting.HTTP_CLIENT_CA_FILE);

    private NamedFiles() {}

    /** One line for each error, with the setting and the path. */
    static List<String> mistakes(Settings settings) {
        List<String> mistakes = new ArrayList<>();
        for (Setting setting : FILES) {
            settings.path(setting)
                    .filter(file -> !Files.isRegularFile(file) || !Files.isReadable(file))
                    .ifPresent(file -> mistakes.add(mistake(setting, file, "file")));
        }
        if (mistakes.isEmpty()) {
            HttpCertificate.of(settings).flatMap(HttpsFiles::mistake).ifPresent(mistakes::add);
            HttpsClients.mistake(settings).ifPresent(mistakes::add);
            try {
                OutboundTls.of(settings);
            } catch (IllegalStateException e) {
                mistakes.add(String.valueOf(e.getMessage()));
            }
        }
        settings.path(Setting.PLUGINS_DIR)
                .filter(folder -> !Files.isDirectory(folder))
                .ifPresent(folder -> mistakes.add(mistake(Setting.PLUGINS_DIR, folder, "directory")));
        return mistakes;
    }

    private static String mistake(Setting setting, Path path, String kind) {
        return setting.key() + ": " + path + ": "
                + (Files.exists(path) ? "is not a readable " + kind : "there is no such " + kind);
    }
}
