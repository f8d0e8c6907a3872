package io.dkron.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.config.SettingSource;
import io.dkron.core.config.Settings;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointsTest {
    private static final String HOST = "127.0.0.1";

    /** Takes Liberty's three steps. If the first one succeeded, an early connection could block the next start. */
    @Test
    void libertyCanListenOnlyWithAddressReuse() throws Exception {
        try (Endpoints endpoints = Endpoints.of(settings(0))) {
            int port = endpoints.shown().port();

            assertThatThrownBy(() -> listen(port, false)).isInstanceOf(BindException.class);
            assertThatThrownBy(() -> new Socket(HOST, port).close()).isInstanceOf(ConnectException.class);
            assertThat(listen(port, true)).isEqualTo(port);
        }
    }

    @Test
    void aPortOnWhichAnotherProgramListensIsRefused() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            assertThatThrownBy(() -> Endpoints.of(settings(other.getLocalPort())))
                    .isInstanceOf(Endpoints.Taken.class)
                    .hasMessageContaining(other.getLocalPort() + ": cannot listen");
        }
    }

    private static int listen(int port, boolean reuse) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(reuse);
            socket.bind(new InetSocketAddress(HOST, port));
            return socket.getLocalPort();
        }
    }

    private static Settings settings(int port) {
        return Settings.from(List.of(SettingSource.environment(Map.of("DKRON_HTTP_ADDR", HOST + ":" + port))))
                .orThrow();
    }
}
