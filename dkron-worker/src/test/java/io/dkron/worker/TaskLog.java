package io.dkron.worker;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Records the errors that {@link DkronTasks} logs. */
final class TaskLog extends Handler implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(DkronTasks.class.getName());

    final List<String> errors = new CopyOnWriteArrayList<>();

    TaskLog() {
        LOG.addHandler(this);
    }

    @Override
    public void publish(LogRecord line) {
        if (line.getLevel().equals(Level.SEVERE)) {
            errors.add(line.getMessage());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        LOG.removeHandler(this);
    }
}
