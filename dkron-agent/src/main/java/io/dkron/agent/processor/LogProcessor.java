package io.dkron.agent.processor;

import io.dkron.agent.log.StandardStream;
import io.dkron.agent.log.VisibleText;
import io.dkron.core.config.Setting;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.processor.Processor;
import io.dkron.core.processor.ProcessorContext;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Writes outputs to the standard output of the node's process, those of failed executions to its standard error. Not to
 * {@code System.out}: a server's container takes that for its own log. Each line has a mark at its start and shows
 * control characters, so that no job can forge an event of the node or steer a terminal. Fails if the reader has
 * stalled, so that the output stays with its execution.
 */
public final class LogProcessor implements Processor {
    private static final OutputStream OUT = StandardStream.OUT.confirmed();
    private static final OutputStream ERR = StandardStream.ERR.confirmed();

    private static final String STORED = "Output in dkron log";
    private static final String MARK = "| ";
    /** What a pipe takes at once: then no event of the node comes between the parts of a line. */
    private static final int AT_ONCE = 4_096;

    private static final int LONGEST = 4_000;

    private final OutputStream out;
    private final OutputStream err;

    /** Writes to this process's descriptors. */
    public LogProcessor() {
        this(OUT, ERR);
    }

    LogProcessor(OutputStream out, OutputStream err) {
        this.out = out;
        this.err = err;
    }

    @Override
    public String name() {
        return "log";
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public Optional<String> process(ProcessorContext context) throws IOException {
        Execution execution = context.execution();
        OutputStream to = execution.state() == ExecutionState.SUCCESS ? out : err;
        try (InputStream output = context.output()) {
            synchronized (to) { // one output at a time
                // It passes lines on whole, as many as fit.
                BufferedOutputStream log = new BufferedOutputStream(to, AT_ONCE);
                if ("json"
                        .equalsIgnoreCase(
                                System.getProperty(Setting.LOG_FORMAT.property()))) { // as the launcher sets it
                    printJson(context, new OutputLines(output, LONGEST), log);
                    log.flush();
                    return Optional.of(STORED);
                }
                String id = VisibleText.of("job=" + execution.job() + " execution=" + execution.id());
                print("----- BEGIN OUTPUT ", id + " -----", log);
                OutputLines lines = new OutputLines(output, LONGEST);
                for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                    print(MARK, line.get(), log);
                }
                print("----- END OUTPUT -----", "", log);
                log.flush();
            }
        }
        return Optional.of(STORED);
    }

    private static void printJson(ProcessorContext context, OutputLines lines, OutputStream to) throws IOException {
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            printJson(context, line.get(), to);
        }
    }

    private static void printJson(ProcessorContext context, String text, OutputStream to) throws IOException {
        Execution execution = context.execution();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (JsonOut json = Json.writer(line)) {
            json.startObject()
                    .time("time", Instant.now())
                    .text("level", execution.success() ? "info" : "warn")
                    .text("msg", "output")
                    .text("node", context.reportingNode())
                    .text("job", execution.job().value())
                    .text("execution", execution.id().toString())
                    .text("line", text)
                    .endObject();
        }
        line.write('\n');
        int half = text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2);
        if (line.size() <= AT_ONCE || half == 0) {
            line.writeTo(to);
        } else {
            printJson(context, text.substring(0, half), to);
            printJson(context, text.substring(half), to);
        }
    }

    private static void print(String begin, String text, OutputStream log) throws IOException {
        byte[] line = (begin + text + "\n").getBytes(StandardCharsets.UTF_8);
        if (line.length <= AT_ONCE) {
            log.write(line);
        } else { // control characters take more room when shown
            int half = text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2);
            print(begin, text.substring(0, half), log);
            print(begin, text.substring(half), log);
        }
    }
}
