import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Puts our licence, the SBOM, and the licences of all components into the distribution. Arguments: sources, distribution. */
public class Notices {
    private static final String HEAD = """
            # Third-party software

            Dkron includes these components unchanged. Their sources are published under the same coordinates. The texts of
            the licences are in `licenses/`; a component's own notices are in its jar, and those of Open Liberty with all that
            it includes in `wlp/NOTICES`. Of Open Liberty only the features that Dkron uses are included, and of
            RocksDB only the native libraries for common platforms, in `lib/dkron-rocksdb-*.jar`.
            The table of Windows time zone names is from the Unicode CLDR, copyright Unicode, Inc., under the Unicode License v3
            (https://www.unicode.org/license.txt).
            The bundle of dagre contains graphlib, with its notice, and parts of Lodash, copyright JS Foundation and other
            contributors, under the MIT licence.
            Where a component offers the GPL as one choice of several, Dkron takes another.

            | component | version | licences | home |
            |---|---|---|---|
            """;

    public static void main(String[] arguments) throws Exception {
        Path sources = Path.of(arguments[0]);
        Path to = Path.of(arguments[1]);
        Files.copy(sources.resolve("LICENSE"), to.resolve("LICENSE"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(
                sources.resolve("target/bom.json"), to.resolve("sbom.cdx.json"), StandardCopyOption.REPLACE_EXISTING);
        Path texts = Files.createDirectories(to.resolve("licenses"));
        Element bom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(sources.resolve("target/bom.xml").toFile())
                .getDocumentElement();
        Set<String> rows = new TreeSet<>();
        for (Element component : all(bom, "component")) {
            if (component.hasAttribute("bom-ref") && !first(component, "group").equals("io.dkron")) {
                rows.add(row(component, texts));
            }
        }
        Files.writeString(to.resolve("THIRD-PARTY.md"), HEAD + String.join("", rows));
    }

    private static String row(Element component, Path texts) throws Exception {
        String name = first(component, "group") + ":" + first(component, "name");
        Set<String> licences = new TreeSet<>();
        all(component, "expression").forEach(expression -> licences.add(expression.getTextContent()));
        for (Element licence : all(component, "license")) {
            String id = first(licence, "id");
            licences.add(id.isEmpty() ? first(licence, "name") + " " + first(licence, "url") : id);
            if (first(licence, "text").length() > 100) { // for one licence the SBOM has an error message instead
                Files.write(texts.resolve(id + ".txt"), Base64.getMimeDecoder().decode(first(licence, "text")));
            }
        }
        if (name.startsWith("io.openliberty:")) { // not a jar, so the SBOM has no licence for it
            licences.add("EPL-2.0");
        }
        if (licences.isEmpty()) {
            throw new IllegalStateException(name + " names no licence");
        }
        String home = all(component, "reference").stream()
                .map(each -> first(each, "url"))
                .findFirst()
                .orElse("");
        return "| " + String.join(" | ", name, first(component, "version"), String.join(", ", licences), home) + " |\n";
    }

    private static List<Element> all(Element parent, String tag) {
        NodeList found = parent.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> (Element) found.item(i))
                .toList();
    }

    private static String first(Element parent, String tag) {
        return all(parent, tag).stream()
                .map(Element::getTextContent)
                .findFirst()
                .orElse("");
    }
}
