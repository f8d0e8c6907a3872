package io.dkron.jaxrs.microprofile;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;

/**
 * Collects status, media type and text of a servlet's response, so that a resource can return them. Other headers are
 * dropped: mpMetrics would allow pages of every origin to read it.
 */
final class BufferedResponse extends HttpServletResponseWrapper {
    private final StringWriter text = new StringWriter();
    private final PrintWriter writer = new PrintWriter(text);
    private int status = SC_OK;
    private String mediaType = "text/plain";

    BufferedResponse(HttpServletResponse response) {
        super(response);
    }

    Response toResponse() {
        return Response.status(status)
                .entity(text.toString().getBytes(StandardCharsets.UTF_8))
                .type(mediaType.contains("charset=") ? mediaType : mediaType + "; charset=utf-8")
                .header(HttpHeaders.CACHE_CONTROL, "no-cache")
                .build();
    }

    @Override
    public PrintWriter getWriter() {
        return writer;
    }

    @Override
    public void setStatus(int status) {
        this.status = status;
    }

    @Override
    public int getStatus() {
        return status;
    }

    @Override
    public void sendError(int status) {
        this.status = status;
    }

    @Override
    public void sendError(int status, String message) {
        this.status = status;
        writer.write(message);
    }

    @Override
    public void setContentType(String type) {
        mediaType = type;
    }

    @Override
    public void setHeader(String name, String value) {
        if (name.equalsIgnoreCase(HttpHeaders.CONTENT_TYPE)) {
            mediaType = value;
        }
    }

    @Override
    public void addHeader(String name, String value) {
        setHeader(name, value);
    }

    @Override
    public void flushBuffer() {
        // The client gets nothing before the resource has returned.
    }
}
