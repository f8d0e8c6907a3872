package io.dkron.cli.file;

import io.dkron.agent.yaml.BoundedYaml;
import io.dkron.cli.file.FieldValues.Written;
import io.dkron.core.json.Json;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Reads the jobs of one text. In JSON it is an object or an array of objects; in YAML 1.2 each document is a job or a
 * list of jobs. Collects all errors. Stateless.
 */
final class JobText {
    private static final char DOS_END = '\u001a';
    private static final int MOST_ALIASES = 1_000;

    private JobText() {}

    /**
     * All jobs, including invalid ones, all calendars and pools, and all errors.
     *
     * @param documents pipelines and files of steps, as they were written
     * @param isJson false if the text was read as JSON, but is not JSON
     */
    record Read(
            List<JobSource> jobs,
            List<CalendarSource> calendars,
            List<PoolSource> pools,
            List<SourceValue> documents,
            List<Fault> faults,
            boolean isJson) {
        Read(List<JobSource> jobs, List<Fault> faults) {
            this(jobs, List.of(), List.of(), List.of(), faults, true);
        }
    }

    static Read read(String file, InputStream in) throws IOException {
        return read(file, in, PipelineSource::isPipelineOrSteps);
    }

    /** Takes no object for a job, but returns all as {@code documents}. */
    static Read readObjects(String file, InputStream in) throws IOException {
        return read(file, in, object -> true);
    }

    private static Read read(String file, InputStream in, Predicate<Map<String, Object>> isDocument)
            throws IOException {
        Place place = new Place(file, 0, 0, 0);
        boolean namedJson = file.toLowerCase(Locale.ROOT).endsWith(".json");
        byte[] bytes = in.readNBytes(namedJson ? Integer.MAX_VALUE : BoundedYaml.MAX_FILE_BYTES + 1);
        if (!namedJson && bytes.length > BoundedYaml.MAX_FILE_BYTES) {
            String advice = "; split it, or end the name of a JSON file in .json";
            return new Read(List.of(), List.of(new Fault(place, "", "", BoundedYaml.FILE_TOO_LARGE + advice)));
        }
        Validated<String> decoded = SavedText.decode(bytes);
        if (!decoded.problems().isEmpty()) {
            return new Read(
                    List.of(),
                    List.of(new Fault(place, "", "", decoded.problems().get(0).message())));
        }
        String text = withoutEnd(decoded.orThrow());
        if (namedJson) {
            return json(place, text, new Found(isDocument));
        }
        if (!looksLikeJson(text)) {
            return yaml(place, text, new Found(isDocument));
        }
        Read json = json(
                place,
                text,
                new Found(isDocument)); // first, since YAML may begin with a brace too, but does not allow tabs
        return json.isJson() ? json : yaml(place, text, new Found(isDocument));
    }

    /** The text without the end-of-file characters that DOS programs append. */
    static String withoutEnd(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\0' || text.charAt(end - 1) == DOS_END)) {
            end--;
        }
        return text.substring(0, end);
    }

    static boolean looksLikeJson(String text) {
        String start = text.stripLeading();
        return start.startsWith("{") || start.startsWith("[");
    }

    // ------------------------------------------------------------------ JSON

    private static Read json(Place place, String text, Found found) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        try {
            if (text.stripLeading().startsWith("[")) {
                Json.readArray(
                        new ByteArrayInputStream(utf8),
                        Json.Names.ONCE,
                        (index, job) -> found.job(place.item(index + 1), FieldValues.written(job), Map.of()));
            } else {
                found.job(place, FieldValues.written(Json.read(text, Json.Names.ONCE)), Map.of());
            }
        } catch (MalformedInputException e) {
            return new Read(
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(new Fault(place, "", "", e.problems().get(0).message())),
                    false);
        }
        return found.read();
    }

    // ------------------------------------------------------------------ YAML

    private static Read yaml(Place place, String text, Found found) {
        ExpansionBudget budget = new ExpansionBudget(text.length());
        LineFolding folding = new LineFolding(text);
        LoadSettings settings = BoundedYaml.settings()
                .setLabel(place.file())
                .setSchema(new CoreSchema())
                .setMaxAliasesForCollections(MOST_ALIASES)
                .build();
        try {
            Iterator<Node> documents = BoundedYaml.documents(settings, text);
            for (int number = 1; documents.hasNext(); number++) {
                Node document = documents.next();
                boolean only = number == 1 && !documents.hasNext();
                Place at = only ? place : new Place(place.file(), number, 0, 0);
                document(at, document, new YamlDocument(at, text.length(), found.paths, budget, folding), found);
            }
        } catch (BoundedYaml.TooLongException e) {
            return new Read(List.of(), List.of(new Fault(place.line(e.line()), "", "", e.getMessage())));
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(0);
            found.faults.add(
                    new Fault(place.line(line), "", "", "invalid YAML: " + e.getProblem() + YamlAdvice.of(e, text)));
        } catch (YamlEngineException e) {
            found.faults.add(
                    control(place, text).orElseGet(() -> new Fault(place, "", "", "invalid YAML: " + e.getMessage())));
        } catch (StackOverflowError e) { // the library does not limit the depth
            found.faults.add(new Fault(place, "", "", "is nested too deeply"));
        }
        if (!found.faults.isEmpty() && found.jobs.isEmpty()) {
            Optional<String> crontab = Crontab.advice(text);
            if (crontab.isPresent()) {
                return new Read(List.of(), List.of(new Fault(place, "", "", crontab.get())));
            }
        }
        return found.read();
    }

    /** The first control character that is not allowed in text. */
    private static Optional<Fault> control(Place place, String text) {
        int line = 1;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                line++;
            } else if (Character.isISOControl(c) && c != '\t' && c != '\r' && c != '\u0085') {
                return Optional.of(new Fault(
                        place.line(line), "", "", String.format("contains the control character U+%04X", (int) c)));
            }
        }
        return Optional.empty();
    }

    private static void document(Place place, Node node, YamlDocument document, Found found) {
        if (node instanceof ScalarNode && node.getTag().equals(Tag.NULL)) {
            return; // only comments
        }
        try {
            if (!(node instanceof SequenceNode sequence)) {
                Object job = document.value(node, "", 0);
                found.job(place.line(line(node)), job, document.takeLines());
                return;
            }
            List<Node> items = sequence.getValue();
            for (int i = 0; i < items.size(); i++) {
                Object job = document.value(items.get(i), "", 1);
                found.job(place.item(i + 1).line(line(items.get(i))), job, document.takeLines());
            }
        } catch (JobFileException e) {
            found.faults.addAll(e.faults()); // the other documents are still read
        }
    }

    private static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    }

    /** The jobs and errors found so far. */
    private static final class Found {
        private final List<JobSource> jobs = new ArrayList<>();
        private final List<CalendarSource> calendars = new ArrayList<>();
        private final List<PoolSource> pools = new ArrayList<>();
        private final List<Fault> faults = new ArrayList<>();
        private final Map<String, String> paths = new HashMap<>(); // shared between jobs to save memory
        private final List<SourceValue> documents = new ArrayList<>();
        private final Predicate<Map<String, Object>> isDocument;

        Found(Predicate<Map<String, Object>> isDocument) {
            this.isDocument = isDocument;
        }

        void job(Place place, Object value, Map<String, Integer> lines) {
            if (!(value instanceof Map)) {
                boolean tight =
                        value instanceof Written written && written.text().matches("(?s)\\s*\\w+:\\S.*");
                String advice = tight ? "; write a space after the colon" : "";
                faults.add(new Fault(place, "", "", "must be a job with keys and values" + advice));
                return;
            }
            if (isDocument.test(Json.object(value))) {
                documents.add(SourceValue.read(value, place, "", lines));
                return;
            }
            FieldValues fields = FieldValues.forJob();
            Map<String, Object> converted = fields.of(Json.object(value));
            JobSource job = new JobSource(place, converted, lines);
            if (CalendarSource.isCalendar(converted)) {
                other(() -> calendars.add(new CalendarSource(job)));
                return;
            }
            if (PoolSource.isPool(converted)) {
                other(() -> pools.add(PoolSource.of(job)));
                return;
            }
            for (Problem problem : fields.problems()) {
                faults.add(job.fault(problem));
            }
            if (job.name().isEmpty()) {
                faults.add(job.fault(new Problem("name", withoutName(Json.object(value)))));
            }
            jobs.add(job);
        }

        private void other(Runnable reading) {
            try {
                reading.run();
            } catch (JobFileException e) {
                faults.addAll(e.faults());
            }
        }

        private static String withoutName(Map<String, Object> job) {
            String advice = "";
            if (job.containsKey("name")) {
                advice = "; write it in quotes";
            } else if (job.size() == 1 && job.values().iterator().next() instanceof List) {
                advice = "; write the list of jobs without a key before it";
            } else if (job.values().stream().allMatch(Map.class::isInstance)) {
                advice = "; write its name in the field name, not as a key before it";
            }
            return "is required and must be a string" + advice;
        }

        Read read() {
            return new Read(
                    List.copyOf(jobs),
                    List.copyOf(calendars),
                    List.copyOf(pools),
                    List.copyOf(documents),
                    List.copyOf(faults),
                    true);
        }
    }
}
