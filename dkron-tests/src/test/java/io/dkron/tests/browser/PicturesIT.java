package io.dkron.tests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Distribution;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The pictures of docs/2-jobs/dashboard.md. With {@code -Ddkron.write=true} they are put there, else beside the test reports. */
@ResourceLock(Chromium.ONE_AT_A_TIME)
@ResourceLock(Site.USED)
@ResourceLock(Company.USED)
@WholeRun
class PicturesIT {
    private static final Path PAGE = Distribution.root().resolve("docs/2-jobs/dashboard.md");
    private static final Path KEPT = Distribution.root().resolve("docs/images");
    private static Api api;
    private static String running;

    /** These need a month of history, which the cluster does not have. */
    private static final Set<String> OF_THE_COMPANY = Set.of("overview", "overview-dark", "phone", "runs", "reports");

    /** @param ready what is there once the page is */
    private record Picture(String name, String page, String ready, int width, int height, ColorScheme colours) {}

    @BeforeAll
    static void somethingRuns() {
        api = Site.get().api();
        running = Running.start(api, Shop.CHAINED);
    }

    @AfterAll
    static void nothingRuns() {
        Running.stop(api, Shop.CHAINED, running);
    }

    private static List<Picture> pictures() {
        String failed = api.executions(Shop.FAILED).get(0).get("id").asText();
        String job = "/ui/jobs/" + Shop.FAILED;
        return List.of(
                new Picture("overview", "/ui/", "[aria-label^='Start delay of'] canvas", 1440, 1340, ColorScheme.LIGHT),
                new Picture(
                        "overview-dark", "/ui/", "[aria-label^='Start delay of'] canvas", 1440, 1340, ColorScheme.DARK),
                new Picture("runs", "/ui/runs?view=jobs&range=24h", ".lane-rows li", 1280, 860, ColorScheme.LIGHT),
                new Picture("reports", "/ui/reports", ".chart canvas", 1280, 960, ColorScheme.LIGHT),
                new Picture("jobs", "/ui/jobs", "table.jobs tbody tr", 1280, 760, ColorScheme.LIGHT),
                new Picture("job", job, ".log .line", 1280, 900, ColorScheme.LIGHT),
                new Picture("execution", job + "/runs/" + failed, ".log .line", 1280, 900, ColorScheme.DARK),
                new Picture(
                        "editor",
                        "/ui/jobs/" + Shop.RICH + "/edit",
                        ".group-schedule .next li",
                        1440,
                        880,
                        ColorScheme.LIGHT),
                new Picture("cluster", "/ui/cluster", "table.members tbody tr", 1280, 960, ColorScheme.DARK),
                new Picture("phone", "/ui/", "[aria-label^='Start delay of'] canvas", 390, 844, ColorScheme.DARK),
                new Picture(
                        "pipeline",
                        "/ui/pipelines?job=close-day",
                        ".page:has(.chain-run .chip.is-failed) .log .line",
                        1280,
                        1100,
                        ColorScheme.LIGHT));
    }

    /** The shop's past has no chain runs. The pauses give the timeline its bars. */
    private static void startPipeline(Jobs jobs) {
        jobs.manual("close-day", "sleep 1");
        jobs.save(Api.shell("export-orders", "", "sleep 2; echo rows=18220 >> $DKRON_RESULT")
                .put("parent_job", "close-day"));
        jobs.save(Api.shell("export-refunds", "", "sleep 1; echo rows=312 >> $DKRON_RESULT")
                .put("parent_job", "close-day"));
        jobs.save(Api.shell(
                        "book-revenue", "", "echo booking 18,532 rows; sleep 1; echo 'ERROR: no rate for CHF'; exit 1")
                .setAll(Api.parse("{\"needs\":[{\"job\":\"export-orders\"},{\"job\":\"export-refunds\"}]}")));
        jobs.save(Api.shell("mail-figures", "", "true").put("parent_job", "book-revenue"));
        jobs.run("close-day");
    }

    @Test
    void thePicturesAreTakenOfARunningCluster() throws IOException {
        Path folder = Boolean.getBoolean("dkron.write")
                ? KEPT
                : Distribution.root().resolve("dkron-tests/target/screenshots/docs");
        Files.createDirectories(folder);
        for (Picture picture : pictures()) {
            String url = OF_THE_COMPANY.contains(picture.name())
                    ? Company.get().server().url()
                    : Site.get().follower().url();
            try (Jobs jobs = new Jobs(api);
                    Visitor visitor = new Visitor(url, picture.width(), picture.colours(), "Europe/Berlin")) {
                if (picture.name().equals("pipeline")) {
                    startPipeline(jobs);
                }
                visitor.page.setViewportSize(picture.width(), picture.height());
                visitor.open(picture.page());
                assertThat(visitor.at(picture.ready()).first()).isVisible();
                assertThat(visitor.at("#cluster")).containsText("live");
                Files.write(folder.resolve(picture.name() + ".png"), recompressed(visitor.page.screenshot()));
                visitor.heardNoComplaint();
            }
        }
        assertThat(pictures())
                .allSatisfy(p -> assertThat(folder.resolve(p.name() + ".png")).isNotEmptyFile());
    }

    /** The browser compresses for speed. The same pixels at the highest level take a fifth less room in the repository. */
    private static byte[] recompressed(byte[] png) throws IOException {
        ImageWriter writer = ImageIO.getImageWritersByFormatName("png").next();
        ImageWriteParam smallest = writer.getDefaultWriteParam();
        smallest.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
        smallest.setCompressionQuality(0);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ImageOutputStream out = ImageIO.createImageOutputStream(bytes)) {
            writer.setOutput(out);
            writer.write(null, new IIOImage(ImageIO.read(new ByteArrayInputStream(png)), null, null), smallest);
        }
        return bytes.toByteArray();
    }

    @Test
    void thePageShowsThePicturesThatAreTaken() throws IOException {
        Map<String, Long> kept = new TreeMap<>();
        try (var files = Files.list(KEPT)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".png")).toList()) {
                kept.put(file.getFileName().toString(), Files.size(file));
            }
        }
        TreeSet<String> taken = new TreeSet<>();
        pictures().forEach(p -> taken.add(p.name() + ".png"));
        TreeSet<String> shown = new TreeSet<>();
        Matcher matcher = Pattern.compile("images/([a-z-]+\\.png)").matcher(Files.readString(PAGE));
        while (matcher.find()) {
            shown.add(matcher.group(1));
        }
        assertThat(shown).as("shown in " + PAGE).isEqualTo(taken);
        assertThat(kept.keySet()).as("run with -Ddkron.write=true").isEqualTo(taken);
        System.out.printf(
                "pictures of the manual: %d bytes%n",
                kept.values().stream().mapToLong(Long::longValue).sum());
    }
}
