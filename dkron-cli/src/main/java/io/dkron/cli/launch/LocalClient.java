package io.dkron.cli.launch;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * Sends requests to the server in this process, only to make it load their code. The responses are discarded.
 *
 * @param url without a slash at the end
 */
record LocalClient(String url) {
    private static final Logger LOG = System.getLogger(LocalClient.class.getName());
    private static final int TIMEOUT_MILLIS = 15_000;

    void send(String method, String path, String body) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestMethod(method);
            connection.setInstanceFollowRedirects(false); // a login can lead to an identity provider
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setRequestProperty("Connection", "close");
            if (!body.isEmpty()) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            try (InputStream in = connection.getInputStream()) {
                in.readAllBytes();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "local request failed path=" + path + " reason=\"" + e.getMessage() + "\"");
        }
    }
}
