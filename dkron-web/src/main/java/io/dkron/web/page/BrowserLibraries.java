package io.dkron.web.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Properties;

/** The files of uPlot (charts) and dagre (graph layout), read from their WebJars. */
final class BrowserLibraries {
    private BrowserLibraries() {}

    /** The contents by asset name. Empty if they cannot be read: pages without drawings work all the same. */
    static Map<String, String> files() {
        try {
            // Its ES module is not minified, and twice as large when compressed.
            String uplot = read("uplot", "uPlot.iife.min.js") + "\nexport default uPlot;\n";
            // It has no ES module. The bundle contains its licence notice.
            String dagre = "const module = {}, exports = {};\n" + read("dagre", "dagre.min.js")
                    + "\nexport default module.exports;\n";
            return Map.of(
                    "lib/uplot.js", uplot, "lib/uplot.css", read("uplot", "uPlot.min.css"), "lib/dagre.js", dagre);
        } catch (IOException e) {
            System.getLogger(BrowserLibraries.class.getName())
                    .log(Level.WARNING, "the dashboard has no charts and graphs, a WebJar cannot be read: " + e);
            return Map.of();
        }
    }

    private static String read(String library, String file) throws IOException {
        Properties jar = new Properties();
        jar.load(new StringReader(read("META-INF/maven/org.webjars.npm/" + library + "/pom.properties")));
        return read("META-INF/resources/webjars/" + library + "/" + jar.getProperty("version") + "/dist/" + file);
    }

    private static String read(String resource) throws IOException {
        try (InputStream in = BrowserLibraries.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new FileNotFoundException(resource);
            }
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
