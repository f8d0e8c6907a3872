package io.dkron.tests.libraries;

import io.dkron.core.store.ServerProcess;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** nginx before a server, configured as the manual says. */
final class ReverseProxy extends ServerProcess {
    private final String nginx;

    private ReverseProxy(String nginx) {
        super("nginx");
        this.nginx = nginx;
    }

    static ReverseProxy before(String server) throws IOException {
        ReverseProxy proxy = new ReverseProxy(program("nginx", "nginx/usr/sbin/nginx"));
        String location =
                Manual.blocks("5-operations/install.md", "nginx").get(0).replace("http://127.0.0.1:8080", server);
        Files.writeString(proxy.folder().resolve("nginx.conf"), """
                daemon off; master_process off; pid pid; error_log stderr;
                events {}
                http {
                    access_log off;
                    client_body_temp_path data; proxy_temp_path data;
                    fastcgi_temp_path data; scgi_temp_path data; uwsgi_temp_path data;
                    server { listen %s; %s }
                }""".formatted(proxy.machine(), location));
        proxy.start();
        return proxy;
    }

    String url() {
        return "http://" + machine();
    }

    @Override
    protected List<String> command() {
        return List.of(nginx, "-e", "stderr", "-p", folder().toString(), "-c", "nginx.conf");
    }

    @Override
    protected boolean serves() {
        return new Api(url()).get("/health/live").status() == 200;
    }
}
