package io.dkron.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoginTest extends CommandTest {
    private Path logins;

    @BeforeEach
    void atHome() {
        logins = folder.resolve(".dkron/logins.json");
        with(Map.of("DKRON_ADDR", server.url(), "HOME", folder.toString()));
    }

    @Test
    void laterCommandsShowTheSessionUntilTheLogout() throws IOException {
        server.openSessionNext("anna", "dkron_session=abc; Path=/; HttpOnly");
        typed("anna\ncorrect horse\n");
        assertThat(dkron("login").ends(0).out()).isEqualToIgnoringNewLines("logged in to " + server.url() + " as anna");
        assertThat(Files.getPosixFilePermissions(logins)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        dkron("job", "list").ends(0);
        assertThat(server.header("Cookie")).contains("dkron_session=abc");

        server.refuseNext(403, "forbidden", "No.");
        dkron("logout").ends(1);
        assertThat(logins).as("the session is still open").content().contains("abc");

        server.answerNext(204, "application/json", "");
        dkron("logout").ends(0);
        assertThat(server.asked()).contains("POST /v1/login", "POST /v1/logout");
        assertThat(logins).content().doesNotContain("abc");
    }

    @Test
    void aWrongPasswordSavesNothing() {
        server.refuseNext(401, "unauthenticated", "Name or password is wrong.");
        typed("wrong horse\n");
        assertThat(dkron("login", "anna").ends(1).err()).isEqualToIgnoringNewLines("dkron: Name or password is wrong.");
        assertThat(logins).doesNotExist();
    }

    @Test
    void aTokenInAFileGoesBeforeTheSession() throws IOException {
        server.openSessionNext("anna", "dkron_session=abc");
        typed("correct horse\n");
        dkron("login", "anna").ends(0);
        dkron("job", "list", "--token-file", file("token", "\uFEFFt1\r\n")).ends(0);
        assertThat(server.header("Authorization")).contains("Bearer t1");
        assertThat(dkron("job", "list", "--token-file", "/nowhere").ends(2).err())
                .contains("--token-file: /nowhere: there is no such file");
        Files.writeString(logins, "{");
        assertThat(dkron("job", "list").ends(2).err()).contains(logins + ": cannot be read; delete it");
    }
}
