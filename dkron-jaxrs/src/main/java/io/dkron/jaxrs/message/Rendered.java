package io.dkron.jaxrs.message;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.JobStatus;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.message.Parameters.Rows;
import io.dkron.server.service.execution.ShownExecutions;
import io.dkron.server.service.model.CatalogJob;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes JSON answers, mostly lists. Stateless. */
public final class Rendered {
    private static final int STREAMED_FROM = 200;

    private Rendered() {}

    /** The JSON that {@code content} writes. */
    public static byte[] json(Consumer<JsonOut> content) {
        return Json.render(content);
    }

    /**
     * Streams JSON that may be large. If {@code content} fails, the answer ends without its closing brackets, so no
     * client takes it for complete.
     */
    public static Response.ResponseBuilder sent(Call call, Consumer<JsonOut> content) {
        return written(call, out -> {
            // No try-with-resources: closing it after a failure would write the brackets that are still open.
            JsonOut json = call.pretty() ? Json.prettyWriter(out) : Json.writer(out);
            content.accept(json);
            json.close();
        });
    }

    private static Response.ResponseBuilder written(Call call, StreamingOutput content) {
        return call.ok(out -> {
            try {
                content.write(out);
            } catch (UncheckedIOException e) {
                throw e.getCause(); // the client has gone
            }
        });
    }

    /** The jobs as an array; a long one is streamed. @param shown writes a job as the caller may see it */
    public static Response.ResponseBuilder jobs(Call call, List<CatalogJob> jobs, Function<CatalogJob, byte[]> shown) {
        if (jobs.size() >= STREAMED_FROM && call.pretty()) {
            return sent(call, json -> {
                json.startArray();
                jobs.forEach(job -> json.raw(new String(shown.apply(job), StandardCharsets.UTF_8)));
                json.endArray();
            });
        }
        if (jobs.size() >= STREAMED_FROM) {
            return written(call, out -> write(out, jobs, shown));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(1024 * (jobs.size() + 1));
        try {
            write(out, jobs, shown);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen: it writes to memory
        }
        return call.ok(out.toByteArray());
    }

    /** Executions as an array, with the output that they hold; for those without stored output. */
    public static Response.ResponseBuilder executions(
            Call call, List<Execution> executions, ExecutionJson.View view, int outputLimit) {
        return call.ok(json(out -> {
            out.startArray();
            executions.forEach(e -> ExecutionJson.write(out, e, call.dialect(), view, outputLimit));
            out.endArray();
        }));
    }

    /**
     * Executions as an array. If their outputs are large, they are read and sent one at a time. The memory for that is
     * released once the request is answered.
     */
    public static Response.ResponseBuilder executions(
            HttpServletRequest http, ShownExecutions executions, ExecutionJson.View view) {
        return executions(http, executions, view, Map.of());
    }

    /** @param runStatuses by group */
    public static Response.ResponseBuilder executions(
            HttpServletRequest http,
            ShownExecutions executions,
            ExecutionJson.View view,
            Map<Long, JobStatus> runStatuses) {
        Call call = Call.of(http);
        return executions(http, executions, json -> {
            json.startArray();
            executions.forEach(e -> ExecutionJson.write(
                    json,
                    e,
                    call.dialect(),
                    view,
                    executions.limit(),
                    Optional.ofNullable(runStatuses.get(e.group()))));
            json.endArray();
        });
    }

    /** One execution; see {@link #executions}. */
    public static Response.ResponseBuilder execution(HttpServletRequest http, ShownExecutions execution) {
        Call call = Call.of(http);
        return executions(
                http,
                execution,
                json -> execution.forEach(e ->
                        ExecutionJson.write(json, e, call.dialect(), ExecutionJson.View.SINGLE, execution.limit())));
    }

    private static Response.ResponseBuilder executions(
            HttpServletRequest http, ShownExecutions executions, Consumer<JsonOut> content) {
        Held.untilAnswered(http, executions);
        Call call = Call.of(http);
        if (!executions.small()) {
            return sent(call, content);
        }
        byte[] answer = json(content);
        executions.close();
        return call.ok(answer);
    }

    /** Adds the number of all rows, and links to the previous and the next part of the list. */
    public static Response.ResponseBuilder counted(Response.ResponseBuilder answer, Call call, int total, Rows rows) {
        answer.header("X-Total-Count", total);
        if (!rows.sliced()) {
            return answer;
        }
        int size = Math.min(rows.end(), total) - rows.start();
        List<String> links = new ArrayList<>();
        if (rows.start() > 0 && size >= 0) {
            links.add(link(call, Math.max(0, rows.start() - Math.max(1, size)), rows.start(), "prev"));
        }
        if (rows.end() < total) {
            links.add(link(call, rows.end(), rows.end() + Math.max(1, size), "next"));
        }
        return links.isEmpty() ? answer : answer.header("Link", String.join(", ", links));
    }

    private static String link(Call call, int start, int end, String relation) {
        return "<" + call.prefix().link(call.path()) + "?" + call.queryWith(start, end) + ">; rel=\"" + relation + "\"";
    }

    private static void write(OutputStream out, List<CatalogJob> jobs, Function<CatalogJob, byte[]> shown)
            throws IOException {
        out.write('[');
        boolean first = true;
        for (CatalogJob job : jobs) {
            if (!first) {
                out.write(',');
            }
            first = false;
            out.write(shown.apply(job));
        }
        out.write(']');
    }
}
