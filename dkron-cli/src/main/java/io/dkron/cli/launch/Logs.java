package io.dkron.cli.launch;

import io.dkron.agent.log.StandardStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Sends our log records to the console. Records of other loggers go to Liberty, whose console output comes back through
 * {@link LibertyLines}. Exceptions are logged with their stack trace at level debug, otherwise with the messages of
 * their causes.
 */
final class Logs extends Handler {
    /** A strong reference, since java.util.logging drops the level of a logger that is garbage collected. */
    private static final Logger OURS = Logger.getLogger("io.dkron");

    private final Console console;
    private final Formatter formatter = new SimpleFormatter();

    private Logs(Console console) {
        this.console = console;
    }

    /** @param level debug, info, warn or error; fatal and panic mean error */
    static void install(Console console, String level) {
        StandardStream.install();
        Logger root = Logger.getLogger("");
        for (Handler each : root.getHandlers()) {
            root.removeHandler(each);
        }
        level(level);
        OURS.setUseParentHandlers(false);
        OURS.addHandler(new Logs(console));
    }

    /** @param level as {@link #install} takes it */
    static void level(String level) {
        Level minimum = switch (level) {
            case "debug" -> Level.FINE;
            case "info" -> Level.INFO;
            case "warn" -> Level.WARNING;
            default -> Level.SEVERE;
        };
        OURS.setLevel(minimum);
    }

    @Override
    public void publish(LogRecord record) {
        if (isLoggable(record)) {
            console.print(record.getInstant(), record.getLevel(), text(record));
        }
    }

    private String text(LogRecord record) {
        String message = formatter.formatMessage(record);
        Throwable thrown = record.getThrown();
        if (thrown == null) {
            return message;
        }
        return message + (OURS.isLoggable(Level.FINE) ? "\n" + stack(thrown) : chain(thrown));
    }

    private static String chain(Throwable thrown) {
        StringBuilder chain = new StringBuilder();
        int depth = 0;
        for (Throwable each = thrown; each != null && depth < 8; each = each.getCause(), depth++) {
            chain.append(": ").append(each);
        }
        return chain.toString();
    }

    private static String stack(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
