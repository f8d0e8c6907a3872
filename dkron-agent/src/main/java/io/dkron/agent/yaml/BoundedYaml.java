package io.dkron.agent.yaml;

import java.io.IOException;
import java.io.StringReader;
import java.util.Iterator;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses YAML with a limit on the length of a value, key or comment. The library checks its own limit only between tokens,
 * and copies an unfinished token each time it fills its buffer, which takes quadratic time. So this parser counts the
 * characters that the library reads without producing an event. For one text.
 */
public final class BoundedYaml implements Parser {
    public static final int MAX_VALUE_LENGTH = 2_000_000;
    public static final int MAX_FILE_BYTES = 32 << 20;
    public static final String FILE_TOO_LARGE = "is larger than 32 MiB, the limit for a YAML file";

    private static final int BUFFER_SIZE = 64 << 10;

    /** A value, key or comment exceeds {@link #MAX_VALUE_LENGTH}. */
    public static final class TooLongException extends YamlEngineException {
        private static final long serialVersionUID = 1L;

        private final int line;

        TooLongException(int line) {
            super("has a value, key or comment of more than 2,000,000 characters, which is the limit");
            this.line = line;
        }

        /** Where the text before it ends, from 1. */
        public int line() {
            return line;
        }
    }

    private final Parser parser;
    private int readSinceEvent;
    private int line = 1;

    private BoundedYaml(LoadSettings settings, String text) {
        StringReader counted = new StringReader(text) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                // The library reads ahead, so this stops only what is certainly too long.
                if (readSinceEvent > MAX_VALUE_LENGTH + BUFFER_SIZE) {
                    throw new TooLongException(line);
                }
                readSinceEvent += length;
                return super.read(buffer, offset, length);
            }
        };
        parser = new ParserImpl(settings, new StreamReader(settings, counted));
    }

    /** The settings that the other methods need; callers add their own. */
    public static LoadSettingsBuilder settings() {
        return LoadSettings.builder().setBufferSize(BUFFER_SIZE).setCodePointLimit(MAX_FILE_BYTES);
    }

    public static Iterator<Event> events(LoadSettings settings, String text) {
        return new BoundedYaml(settings, text);
    }

    public static Iterator<Node> documents(LoadSettings settings, String text) {
        return new Composer(settings, new BoundedYaml(settings, text));
    }

    /** The only document as maps, lists and scalars; null if it is empty. */
    public static Object load(LoadSettings settings, String text) {
        return new StandardConstructor(settings)
                .constructSingleDocument(new Composer(settings, new BoundedYaml(settings, text)).getSingleNode());
    }

    @Override
    public Event next() {
        Event event = parser.next();
        if (event instanceof ScalarEvent scalar && scalar.getValue().length() > MAX_VALUE_LENGTH) {
            throw new TooLongException(line);
        }
        readSinceEvent = 0;
        line = event.getEndMark().map(Mark::getLine).orElse(0) + 1;
        return event;
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }

    @Override
    public boolean checkEvent(Event.ID id) {
        return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }
}
