package io.dkron.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The dashboard's files, kept in memory: about 100 kB. Their addresses contain a hash of all files, so that browsers
 * can cache them forever and never mix files of two versions. Safe for many threads.
 */
@ApplicationScoped
public class Assets {
    private static final String ROOT = "/assets/";
    private static final int HASH_DIGITS = 8; // a page repeats it for each script

    /** Only comments that begin a line: what follows code could be a part of a string. */
    private static final Pattern COMMENT_LINES = Pattern.compile("(?m)^ *(//.*|/\\*\\*(?s:.*?)\\*/)");

    private static final Pattern IMPORT = Pattern.compile("(?:from |import ?\\(?)'(\\.[\\w./-]+\\.js)'");

    @Inject
    private ServletContext context;

    @Inject
    private Words words;

    private final Map<String, Asset> files = new TreeMap<>();
    private final Map<Route.Page, Set<String>> scripts = new EnumMap<>(Route.Page.class);
    private String hash = "";

    @PostConstruct
    void load() {
        read(ROOT);
        for (String language : Words.LANGUAGES) {
            String module = words.module(language).orElseThrow();
            String name = wordsModule(language);
            files.put(name, Asset.of(name, module.getBytes(StandardCharsets.UTF_8)));
        }
        BrowserLibraries.files()
                .forEach((name, text) -> files.put(name, Asset.of(name, text.getBytes(StandardCharsets.UTF_8))));
        hash = hashOf(files);
        for (Route.Page page : Route.Page.values()) {
            scripts.put(page, withImports(files, "js/app.js", "js/" + page.text() + ".js"));
        }
    }

    private void read(String folder) {
        Set<String> paths = context.getResourcePaths(folder);
        for (String path : paths == null ? Set.<String>of() : paths) {
            if (path.endsWith("/")) {
                read(path);
            } else {
                String name = path.substring(ROOT.length());
                files.put(name, Asset.of(name, name.endsWith(".js") ? withoutComments(bytes(path)) : bytes(path)));
            }
        }
    }

    /** Comments are a fifth of a compressed script. Line breaks stay, so that a stack trace fits the source. */
    static byte[] withoutComments(byte[] script) {
        return COMMENT_LINES
                .matcher(new String(script, StandardCharsets.UTF_8))
                .replaceAll(comment -> comment.group().replaceAll("[^\n]", ""))
                .getBytes(StandardCharsets.UTF_8);
    }

    private byte[] bytes(String path) {
        try (InputStream in = context.getResourceAsStream(path)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String hashOf(Map<String, Asset> files) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            files.forEach((name, asset) -> {
                digest.update(name.getBytes(StandardCharsets.UTF_8));
                digest.update((byte) 0);
                digest.update(asset.plain());
            });
            return HexFormat.of().formatHex(digest.digest()).substring(0, HASH_DIGITS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every Java platform has SHA-256
        }
    }

    /** The hash, which is the directory of the files' addresses. */
    public String hash() {
        return hash;
    }

    /** The file with this path below the hash. */
    public Optional<Asset> find(String name) {
        return Optional.ofNullable(files.get(name));
    }

    /** The scripts that a page needs, so that the browser can load them all at once. */
    public List<String> modules(String language, Route.Page page) {
        List<String> modules = new ArrayList<>(scripts.get(page));
        modules.add(wordsModule(language));
        return modules;
    }

    /** The common style sheet, and those that are named like a script of the page. */
    public List<String> styles(Route.Page page) {
        Stream<String> own = scripts.get(page).stream()
                .map(script -> script.replaceFirst("^js/", "css/").replaceFirst("js$", "css"));
        return Stream.concat(Stream.of("app.css"), own.filter(files::containsKey))
                .toList();
    }

    /** These scripts, as far as they exist, and all that they import, directly or not. */
    static Set<String> withImports(Map<String, Asset> files, String... roots) {
        Set<String> found = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(roots));
        while (!open.isEmpty()) {
            String name = open.pop();
            if (files.containsKey(name) && found.add(name)) {
                IMPORT.matcher(new String(files.get(name).plain(), StandardCharsets.UTF_8))
                        .results()
                        .forEach(match -> open.push(
                                URI.create(name).resolve(match.group(1)).getPath()));
            }
        }
        return found;
    }

    private static String wordsModule(String language) {
        return "words/" + language + ".js";
    }
}
