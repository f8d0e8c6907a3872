package io.dkron.cli.file;

import io.dkron.agent.yaml.BoundedYaml;
import io.dkron.core.text.SavedText;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Reads Kubernetes manifests in YAML or JSON. Stateless. */
public final class ManifestReader {
    private static final int MAX_MEBIBYTES = 8;
    private static final int MAX_BYTES = MAX_MEBIBYTES << 20;
    private static final int MAX_ALIASES = 1_000;
    /** A List is one document, whose nodes must all fit into the command's heap of 256 MB. */
    private static final int MAX_NODES = 400_000;

    private ManifestReader() {}

    /**
     * Passes on each document that is not empty, or its items if it is an array.
     *
     * @param file {@code -} for standard input
     * @throws JobFileException if the text is too large or malformed
     */
    public static void read(String file, InputStream in, Consumer<ManifestValue> each) {
        Place place = new Place(file, 0, 0, 0);
        String text = text(place, NamedInput.read(file, in, MAX_BYTES + 1));
        LoadSettings settings = BoundedYaml.settings()
                .setSchema(new CoreSchema())
                .setMaxAliasesForCollections(MAX_ALIASES)
                .setAllowNonScalarKeys(true) // so that a placeholder is reported with its field
                .build();
        try {
            checkSize(place, () -> BoundedYaml.events(settings, text));
            for (Iterator<Node> documents = BoundedYaml.documents(settings, text); documents.hasNext(); ) {
                Node node = documents.next();
                ManifestValue document = new ManifestValue(place, "", Optional.of(node));
                if (node instanceof SequenceNode) {
                    document.items().forEach(each);
                } else if (document.isPresent()) {
                    each.accept(document);
                }
            }
        } catch (BoundedYaml.TooLongException e) {
            throw error(place.line(e.line()), e.getMessage());
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(0);
            String advice = text.contains("{{") ? ManifestValue.RENDER_ADVICE : YamlAdvice.of(e, text);
            throw error(place.line(line), "invalid YAML or JSON: " + e.getProblem() + advice);
        } catch (YamlEngineException e) {
            throw error(place, "invalid YAML or JSON: " + e.getMessage());
        } catch (StackOverflowError e) { // the library does not limit the depth
            throw error(place, "is nested too deeply");
        }
    }

    private static void checkSize(Place place, Iterable<Event> events) {
        int nodes = 0;
        for (Event event : events) {
            if (event instanceof NodeEvent && ++nodes > MAX_NODES) {
                throw error(
                        place, "has more than " + MAX_NODES + " keys and values; split it, for example by namespace");
            }
        }
    }

    private static String text(Place place, byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw error(place, "is larger than " + MAX_MEBIBYTES + " MiB; split it, for example by namespace");
        }
        String text = SavedText.decode(bytes).match(JobText::withoutEnd, problems -> {
            throw error(place, problems.get(0).message());
        });
        // JSON is read as YAML to get line numbers. Its tabs are never part of a string, and the parser refuses them.
        return JobText.looksLikeJson(text) ? text.replace('\t', ' ') : text;
    }

    private static JobFileException error(Place place, String message) {
        return new JobFileException(List.of(new Fault(place, "", "", message)));
    }
}
