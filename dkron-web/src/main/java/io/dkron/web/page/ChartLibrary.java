package io.dkron.web.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Properties;

/** The files of uPlot, read from its WebJar. */
final class ChartLibrary {
    private ChartLibrary() {}

    /** The contents by asset name. Empty if they cannot be read: pages without charts work all the same. */
    static Map<String, String> files() {
        try {
            Properties jar = new Properties();
            jar.load(new StringReader(read("META-INF/maven/org.webjars.npm/uplot/pom.properties")));
            String folder = "META-INF/resources/webjars/uplot/" + jar.getProperty("version") + "/dist/";
            // Its ES module is not minified, and twice as large when compressed.
            String module = read(folder + "uPlot.iife.min.js") + "\nexport default uPlot;\n";
            return Map.of("lib/uplot.js", module, "lib/uplot.css", read(folder + "uPlot.min.css"));
        } catch (IOException e) {
            System.getLogger(ChartLibrary.class.getName())
                    .log(Level.WARNING, "the dashboard has no charts, the WebJar of uPlot cannot be read: " + e);
            return Map.of();
        }
    }

    private static String read(String resource) throws IOException {
        try (InputStream in = ChartLibrary.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new FileNotFoundException(resource);
            }
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
