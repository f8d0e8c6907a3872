package io.dkron.cli.launch;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Switches Liberty's mpHealth and mpMetrics on or off, by the file that server.xml includes. Stateless. */
final class MicroProfileConfiguration {
    private static final String FILE = "microprofile.xml";

    private MicroProfileConfiguration() {}

    /**
     * @param server the distribution's directory of the server
     * @param output this node's directory of the server
     */
    static void apply(Settings settings, Path server, Path output) throws IOException {
        if (!settings.bool(Setting.MICROPROFILE)) {
            Files.deleteIfExists(output.resolve(FILE));
            return;
        }
        Files.createDirectories(output);
        Files.copy(server.resolve(FILE), output.resolve(FILE), StandardCopyOption.REPLACE_EXISTING);
        HttpsKeys.keepJdkDefaults(); // mpMetrics loads Liberty's TLS feature
    }
}
