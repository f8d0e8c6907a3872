package io.dkron.cli.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Reads a YAML or JSON file that holds one object, such as variables. Stateless. */
public final class DocumentReader {
    private DocumentReader() {}

    /** @throws JobFileException if the file cannot be read, is malformed, or has no object or several */
    public static SourceValue read(String file) {
        Place place = new Place(file, 0, 0, 0);
        JobText.Read read;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            read = JobText.readObjects(file, in);
        } catch (NoSuchFileException e) {
            throw error(place, "there is no such file");
        } catch (IOException e) {
            throw error(place, "cannot be read: " + e.getMessage());
        }
        if (!read.faults().isEmpty()) {
            throw new JobFileException(read.faults());
        }
        if (read.documents().size() != 1) {
            throw error(place, "must contain one document with keys and values");
        }
        return read.documents().get(0);
    }

    private static JobFileException error(Place place, String message) {
        return new JobFileException(List.of(new Fault(place, "", "", message)));
    }
}
