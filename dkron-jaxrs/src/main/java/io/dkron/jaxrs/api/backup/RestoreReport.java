package io.dkron.jaxrs.api.backup;

import io.dkron.core.engine.Outcome.Restored.Item;
import io.dkron.core.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The result for each job of a backup. As in Dkron, it is a JSON string that contains a JSON array of strings.
 * Immutable.
 */
final class RestoreReport {
    private final boolean dryRun;

    /** @param dryRun whether nothing was stored */
    RestoreReport(boolean dryRun) {
        this.dryRun = dryRun;
    }

    byte[] of(List<Item> items) {
        List<Object> lines = items.stream().<Object>map(this::line).toList();
        return Json.write(new String(Json.write(lines), StandardCharsets.UTF_8));
    }

    /**
     * Streams the same answer while the jobs are restored. If the client disconnects, the restore still continues to
     * its end.
     *
     * @throws IOException at the end, if the client has disconnected
     */
    void write(OutputStream out, Iterator<List<Item>> steps) throws IOException {
        Optional<IOException> gone = Optional.empty();
        String before = "\"[";
        while (steps.hasNext()) {
            List<Item> items = steps.next();
            if (gone.isEmpty()) {
                gone = written(out, before + part(items));
                before = ",";
            }
        }
        if (gone.isEmpty()) {
            gone = written(out, "]\"");
        }
        if (gone.isPresent()) {
            throw gone.get();
        }
    }

    private static Optional<IOException> written(OutputStream out, String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.flush();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e); // the caller throws it at the end
        }
    }

    /** The lines as they appear inside the JSON string, without the brackets. */
    private String part(List<Item> items) {
        String array =
                new String(Json.write(items.stream().<Object>map(this::line).toList()), StandardCharsets.UTF_8);
        String quoted = new String(Json.write(array.substring(1, array.length() - 1)), StandardCharsets.UTF_8);
        return quoted.substring(1, quoted.length() - 1);
    }

    private String line(Item item) {
        return item.reason()
                .map(reason -> "fail create " + item.job() + ": " + reason)
                .orElseGet(() -> (dryRun ? "would create " : "success create ") + item.job());
    }
}
