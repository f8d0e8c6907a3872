package io.dkron.agent.log;

import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Passes our records to the log of a stock Open Liberty through a {@link LogBuffer}, since Liberty writes to its console
 * on the thread that logs. Other loggers belong to the container and its other applications, and are left alone.
 */
public final class ContainerLogHandler extends Handler {
    // Estimates of the memory that a record takes besides its text.
    private static final int RECORD_BYTES = 500;
    private static final int EXCEPTION_BYTES = 4_000;

    private final Logger logger;
    private final LogBuffer buffer = LogBuffer.start("Liberty's log");
    private final Formatter formatter = new SimpleFormatter();

    ContainerLogHandler(Logger logger) {
        this.logger = logger;
    }

    /** @return undoes this, and ends the threads of all buffers, which would keep a stopped application in memory */
    public static Runnable install() {
        ContainerLogHandler handler = new ContainerLogHandler(Logger.getLogger("io.dkron"));
        handler.attach();
        return () -> {
            StandardStream.closeAll();
            handler.close();
        };
    }

    void attach() {
        logger.addHandler(this);
        logger.setUseParentHandlers(false);
    }

    @Override
    public void publish(LogRecord record) {
        long bytes = String.valueOf(formatter.formatMessage(record)).length();
        buffer.offer(bytes + (record.getThrown() == null ? RECORD_BYTES : EXCEPTION_BYTES), () -> forward(record));
    }

    private void forward(LogRecord record) {
        for (Logger parent = logger.getParent(); parent != null; parent = parent.getParent()) {
            for (Handler handler : parent.getHandlers()) {
                handler.publish(record);
            }
        }
    }

    @Override
    public void flush() {
        buffer.flush();
    }

    @Override
    public void close() {
        logger.setUseParentHandlers(true);
        logger.removeHandler(this);
        buffer.close();
    }
}
