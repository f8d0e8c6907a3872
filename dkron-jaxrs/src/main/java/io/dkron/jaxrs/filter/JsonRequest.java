package io.dkron.jaxrs.filter;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;

/**
 * Declares any body to be JSON. {@code curl -d} sends the content type of a form, and the container would parse the
 * body as one. Multipart bodies keep their type.
 */
final class JsonRequest extends HttpServletRequestWrapper {
    private static final String TYPE = "Content-Type";
    private static final String JSON = "application/json";

    private JsonRequest(HttpServletRequest request) {
        super(request);
    }

    static HttpServletRequest of(HttpServletRequest request) {
        String type = request.getContentType();
        boolean kept = type == null || type.equals(JSON) || isMultipart(request);
        return kept ? request : new JsonRequest(request);
    }

    static boolean isMultipart(HttpServletRequest request) {
        String type = request.getContentType();
        return type != null && type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data");
    }

    @Override
    public String getContentType() {
        return JSON;
    }

    @Override
    public String getHeader(String name) {
        return TYPE.equalsIgnoreCase(name) ? JSON : super.getHeader(name);
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
        return TYPE.equalsIgnoreCase(name) ? Collections.enumeration(List.of(JSON)) : super.getHeaders(name);
    }
}
