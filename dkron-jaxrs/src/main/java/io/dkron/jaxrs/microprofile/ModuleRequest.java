package io.dkron.jaxrs.microprofile;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

/** A request as a module of the container would get it from a client that may read. */
final class ModuleRequest extends HttpServletRequestWrapper {
    /** Liberty's role for reading metrics. */
    private static final String READER = "Reader";

    private final ServletContext module;
    private final String path;

    ModuleRequest(HttpServletRequest request, ServletContext module, String path) {
        super(request);
        this.module = module;
        this.path = path;
    }

    /** Also for HEAD, which mpMetrics refuses. JAX-RS drops the body. */
    @Override
    public String getMethod() {
        return "GET";
    }

    @Override
    public ServletContext getServletContext() {
        return module;
    }

    @Override
    public String getContextPath() {
        return module.getContextPath();
    }

    @Override
    public String getRequestURI() {
        return module.getContextPath() + path;
    }

    @Override
    public String getPathInfo() {
        return path.isEmpty() ? "/" : path;
    }

    @Override
    public boolean isUserInRole(String role) {
        return role.equals(READER);
    }
}
