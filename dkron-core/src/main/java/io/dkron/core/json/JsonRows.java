package io.dkron.core.json;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.dkron.core.time.Rfc3339;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads an array of objects whose fields come in a known order, without a map for each. Every method throws {@link
 * IOException} if the text has another form. Not thread-safe.
 */
public final class JsonRows {

    /** Reads all rows. */
    public interface Reading {
        Object read(JsonRows rows) throws IOException;
    }

    private final JsonParser parser;
    private boolean inRow;

    /** @param parser at the start of the array */
    JsonRows(JsonParser parser) throws IOException {
        this.parser = parser;
        require(parser.currentToken() == JsonToken.START_ARRAY);
    }

    /** Goes on to the next row, once all fields of this one were read; false at the end of the array. */
    public boolean next() throws IOException {
        require(!inRow || parser.nextToken() == JsonToken.END_OBJECT);
        inRow = parser.nextToken() == JsonToken.START_OBJECT;
        require(inRow || parser.currentToken() == JsonToken.END_ARRAY);
        return inRow;
    }

    public long number(JsonName name) throws IOException {
        field(name, JsonToken.VALUE_NUMBER_INT);
        return parser.getLongValue();
    }

    public String text(JsonName name) throws IOException {
        field(name, JsonToken.VALUE_STRING);
        return parser.getText();
    }

    public Instant time(JsonName name) throws IOException {
        Optional<Instant> time = Rfc3339.parse(text(name));
        require(time.isPresent());
        return time.get();
    }

    private void field(JsonName name, JsonToken kind) throws IOException {
        require(parser.nextFieldName(name.encoded()) && parser.nextToken() == kind);
    }

    private void require(boolean expected) throws IOException {
        if (!expected) {
            throw new JsonParseException(parser, "not the expected row");
        }
    }
}
